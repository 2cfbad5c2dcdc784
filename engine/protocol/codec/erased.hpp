#pragma once
// Described structs whose C++ type is known at run time only. AnyStruct, AnyList and AnyOptional
// offer what the visitors use of a struct, a std::vector and a std::optional. So each visitor is
// compiled once for all of them, and a description once for all visitors, at the price of an
// indirect call per field. They refer to a value and do not own it.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "engine/protocol/codec/schema.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/protocol/float64.hpp"

namespace logarium::protocol {

class FieldSink;

struct AnyStruct {
  void* value = nullptr;
  void (*fields)(FieldSink&, void*) = nullptr;
  // Set for a struct that is a field itself: only that can be tagged.
  bool (*has_defaults)(const void*) = nullptr;

  template <class V>
  static void describe(V& v, const AnyStruct& any);
};

// How to reach the elements of a vector, or the one of an optional.
template <class Element>
struct Container {
  std::size_t (*size)(const void*);
  void (*resize)(void*, std::size_t);
  Element (*at)(void*, std::size_t);
};

struct AnyList {
  using value_type = AnyStruct;
  void* value = nullptr;
  const Container<AnyStruct>* container = nullptr;

  [[nodiscard]] std::size_t size() const { return container->size(value); }
  [[nodiscard]] bool empty() const { return size() == 0; }
  AnyStruct operator[](std::size_t index) const { return container->at(value, index); }
  void resize(std::size_t count) const { container->resize(value, count); }
  void clear() const { resize(0); }
  void reserve(std::size_t /*count*/) const {}
  [[nodiscard]] AnyStruct emplace_back() const {
    const std::size_t index = size();
    resize(index + 1);
    return (*this)[index];
  }
};

template <class Element>
struct AnyOptional {
  using value_type = Element;
  void* value = nullptr;
  const Container<Element>* container = nullptr;

  [[nodiscard]] bool has_value() const { return container->size(value) != 0; }
  // Without a value: an empty element, which is for reading only.
  Element operator*() const { return container->at(value, 0); }
  void reset() const { container->resize(value, 0); }
  Element emplace() const {  // NOLINT(modernize-use-nodiscard): as std::optional's
    container->resize(value, 1);
    return **this;
  }
};

template <>
struct IsList<AnyList> : std::true_type {};
template <class Element>
struct IsOptional<AnyOptional<Element>> : std::true_type {};

template <class Element>
[[nodiscard]] Element value_or_empty(const AnyOptional<Element>& optional) {
  return *optional;
}
[[nodiscard]] inline bool is_default(const AnyStruct& any, const FieldSpec& /*spec*/) {
  return any.has_defaults(any.value);
}

// ---- from a C++ type to these -------------------------------------------------------------------

template <class T>
void describe_erased(FieldSink& sink, void* value) {
  T::describe(sink, *static_cast<T*>(value));
}

// Visitors that write must not be given the result for a const value.
template <StructField T>
[[nodiscard]] AnyStruct erased(const T& value) {
  return {const_cast<T*>(&value), &describe_erased<T>};
}

template <class T>
struct ListOf {
  static std::size_t size(const void* list) {
    return static_cast<const std::vector<T>*>(list)->size();
  }
  static void resize(void* list, std::size_t count) {
    auto& values = *static_cast<std::vector<T>*>(list);
    while (values.size() > count) values.pop_back();
    while (values.size() < count) values.emplace_back();
  }
  static AnyStruct at(void* list, std::size_t index) {
    return erased((*static_cast<std::vector<T>*>(list))[index]);
  }
  static constexpr Container<AnyStruct> kContainer{&size, &resize, &at};
};

template <StructField T>
[[nodiscard]] AnyList erased(const std::vector<T>& values) {
  return {const_cast<std::vector<T>*>(&values), &ListOf<T>::kContainer};
}

template <class T>
struct OptionalOf {
  using Element = std::conditional_t<ListField<T>, AnyList, AnyStruct>;
  static std::size_t size(const void* optional) {
    return static_cast<const std::optional<T>*>(optional)->has_value() ? 1 : 0;
  }
  static void resize(void* optional, std::size_t count) {
    auto& value = *static_cast<std::optional<T>*>(optional);
    value.reset();
    if (count > 0) value.emplace();
  }
  static Element at(void* optional, std::size_t /*index*/) {
    return erased(value_or_empty(*static_cast<std::optional<T>*>(optional)));
  }
  static constexpr Container<Element> kContainer{&size, &resize, &at};
};

// ---- the visitor that descriptions are compiled for ---------------------------------------------

template <class... Types>
struct FieldTypes {
  static constexpr std::size_t kCount = sizeof...(Types);
  // kCount for a type that is not among them.
  template <class T>
  static constexpr std::size_t kIndex = [] {
    std::size_t index = 0;
    static_cast<void>(((std::is_same_v<T, Types> || (++index, false)) || ...));
    return index;
  }();
};

// Every type that a field may have. A description with another one does not compile.
using KnownFieldTypes =
    FieldTypes<bool, std::int8_t, std::int16_t, std::uint16_t, std::int32_t, std::uint32_t,
               std::int64_t, ErrorCode, Float64, Uuid, std::string, Bytes, Records,
               std::optional<std::string>, std::optional<Bytes>, std::optional<Records>,
               std::vector<std::int8_t>, std::vector<std::int32_t>, std::vector<std::int64_t>,
               std::vector<Uuid>, std::vector<std::string>,
               std::optional<std::vector<std::int32_t>>, std::optional<std::vector<Uuid>>,
               std::optional<std::vector<std::string>>, AnyStruct, AnyList, AnyOptional<AnyStruct>,
               AnyOptional<AnyList>>;

// Passes each field on to a visitor whose type it has forgotten.
class FieldSink {
 public:
  template <class V>
  [[nodiscard]] static FieldSink into(V& visitor) {
    static constexpr auto kCalls = calls_of<V>(KnownFieldTypes{});
    return {&visitor, kCalls.data()};
  }

  template <class T>
  void operator()(const char* name, T& value, const FieldSpec& spec) {
    if constexpr (constexpr std::size_t kIndex = KnownFieldTypes::kIndex<T>;
                  kIndex < KnownFieldTypes::kCount) {
      calls_[kIndex](visitor_, name, &value, spec);
    } else if constexpr (OptionalField<T>) {
      using Of = OptionalOf<typename T::value_type>;
      AnyOptional<typename Of::Element> any{&value, &Of::kContainer};
      (*this)(name, any, spec);
    } else {
      auto any = erased(value);
      if constexpr (StructField<T>) any.has_defaults = &has_defaults<T>;
      (*this)(name, any, spec);
    }
  }

 private:
  using Call = void (*)(void* visitor, const char* name, void* value, const FieldSpec& spec);
  FieldSink(void* visitor, const Call* calls) : visitor_(visitor), calls_(calls) {}

  template <class V, class T>
  static void call(void* visitor, const char* name, void* value, const FieldSpec& spec) {
    (*static_cast<V*>(visitor))(name, *static_cast<T*>(value), spec);
  }
  template <class V, class... Types>
  static constexpr std::array<Call, sizeof...(Types)> calls_of(FieldTypes<Types...>) {
    return {&call<V, Types>...};
  }
  template <class T>
  static bool has_defaults(const void* value) {
    return *static_cast<const T*>(value) == T{};
  }

  void* visitor_;
  const Call* calls_;
};

template <class V>
void AnyStruct::describe(V& v, const AnyStruct& any) {
  FieldSink sink = FieldSink::into(v);
  any.fields(sink, any.value);
}

}  // namespace logarium::protocol
