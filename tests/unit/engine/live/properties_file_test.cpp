#include "engine/live/properties_file.hpp"

#include <catch2/catch_test_macros.hpp>

namespace logarium::live {
namespace {

std::string value_of(std::string_view text) {
  const auto entries = parse_properties(text);
  REQUIRE(entries.size() == 1);
  CHECK(entries[0].wrong.empty());
  return entries[0].value;
}

// The bytes of ASCII text in UTF-16.
std::string utf16(std::string_view text, bool big_endian) {
  std::string out;
  for (const char c : text) out += big_endian ? std::string{'\0', c} : std::string{c, '\0'};
  return out;
}

}  // namespace

TEST_CASE("a properties file is read as Java reads it") {
  const auto entries = parse_properties(
      "# a comment\n! another\n\n a = 1 \nb:2\nc 3\nlong=one,\\\n   "
      "two\nescaped\\=name=x\\ty\nlast");
  REQUIRE(entries.size() == 6);
  CHECK(entries[0].name == "a");
  CHECK(entries[0].value == "1");
  CHECK(entries[0].line == 4);
  CHECK(entries[1].value == "2");
  CHECK(entries[2].value == "3");
  CHECK(entries[3].value == "one,two");
  CHECK(entries[3].line == 7);
  CHECK(entries[4].name == "escaped=name");
  CHECK(entries[4].value == "x\ty");
  CHECK(entries[5].name == "last");
  CHECK(entries[5].value.empty());
}

TEST_CASE("an escaped blank at the end joins no lines, a backslash there does") {
  const auto entries = parse_properties("a=x\\ \nb=2\nc=y\\\\\nd=4\ne=z\\\n#5\n");
  REQUIRE(entries.size() == 5);
  CHECK(entries[0].value == "x ");
  CHECK(entries[1].value == "2");
  CHECK(entries[2].value == "y\\");
  CHECK(entries[3].value == "4");
  CHECK(entries[4].value == "z#5");
}

TEST_CASE("lines end as Windows, Unix and old Macs end them") {
  const auto entries = parse_properties("a=1\r\n\r\nb=2\rc=3\nd=4,\\\r\n 5\r\ne=6");
  REQUIRE(entries.size() == 5);
  CHECK(entries[0].value == "1");
  CHECK(entries[1].line == 3);
  CHECK(entries[2].value == "3");
  CHECK(entries[3].value == "4,5");
  CHECK(entries[4].line == 7);
}

TEST_CASE("escapes are letters") {
  CHECK(value_of("a=r\\u0041ck") == "rAck");
  CHECK(value_of("a=\\u00e4\\u20AC\\uD83D\\uDE00") == "\u00e4\u20ac\U0001F600");
  CHECK(value_of("a=\\uD83Dx") == "\ufffdx");
  CHECK(value_of("a=C\\:\\\\kafka\\q") == "C:\\kafkaq");
  CHECK_FALSE(parse_properties("a=C:\\users").at(0).wrong.empty());
}

TEST_CASE("a file may be UTF-8, UTF-16 or Latin-1, with or without a mark") {
  const auto text = [](const std::string& bytes) { return text_from_bytes(bytes).value(); };
  CHECK(text("a=\u00e4\n") == "a=\u00e4\n");
  CHECK(text("\xef\xbb\xbf# x\n") == "# x\n");
  CHECK(text("a=\xe4\n") == "a=\u00e4\n");
  for (const bool big_endian : {true, false}) {
    CHECK(text(utf16("a=1\n", big_endian)) == "a=1\n");
  }
  CHECK(text("\xff\xfe" + utf16("a=1\n", false)) == "a=1\n");
  CHECK(text("\xfe\xff" + utf16("a=1\n", true)) == "a=1\n");
  CHECK(text("").empty());
  const auto refused = text_from_bytes({"PK\x03\x04\0\0", 6});
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().message.find("NUL bytes") != std::string::npos);
}

}  // namespace logarium::live
