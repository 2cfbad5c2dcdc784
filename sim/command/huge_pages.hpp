#pragma once
// A large run reads all over malloc's heap, and is a tenth slower when that lies in small pages.

namespace logarium::cli {

// Asks for huge pages for the heap, which is only a hint. Call it again as the heap grows.
void advise_huge_pages();

}  // namespace logarium::cli
