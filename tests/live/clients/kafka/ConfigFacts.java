// Prints what the jars on the class path define of the configs of servers, topics and groups, one
// per line, with tabs: resource, name, type, update mode, status, validator, default. A last field
// that is missing means no default. Classes move between versions, so reflection finds them.

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;

public class ConfigFacts {
  // The result of the first of these static methods or constants ("class#name") that exists; else null.
  static Object call(String... methods) throws ReflectiveOperationException {
    for (String method : methods) {
      String[] parts = method.split("#");
      try {
        Class<?> owner = Class.forName(parts[0]);
        boolean field = Character.isUpperCase(parts[1].charAt(0));
        return field ? owner.getField(parts[1]).get(null) : owner.getMethod(parts[1]).invoke(null);
      } catch (ClassNotFoundException | NoSuchMethodException | NoSuchFieldException absent) {
        continue;
      }
    }
    return null;
  }

  static void print(String resource, Object definitions, Map<?, ?> modes) {
    if (definitions == null) return;
    Map<?, ?> keys = definitions instanceof ConfigDef all ? all.configKeys() : (Map<?, ?>) definitions;
    for (Object row : new TreeMap<Object, Object>(keys).values()) {
      ConfigDef.ConfigKey key = (ConfigDef.ConfigKey) row;
      Object mode = modes == null ? "" : modes.containsKey(key.name) ? modes.get(key.name) : "read-only";
      String line = String.join("\t", resource, key.name, key.type.name().toLowerCase(), mode.toString(),
          key.internalConfig ? "internal" : "current", key.validator == null ? "" : key.validator.toString());
      boolean has = key.hasDefault() && key.defaultValue != null;
      System.out.println(has ? line + "\t" + ConfigDef.convertToString(key.defaultValue, key.type) : line);
    }
  }

  public static void main(String[] arguments) throws ReflectiveOperationException {
    Object modes = call("org.apache.kafka.server.config.DynamicBrokerConfig#dynamicConfigUpdateModes",
        "kafka.server.DynamicBrokerConfig#dynamicConfigUpdateModes");
    print("server", call("kafka.server.KafkaConfig#configDef"), (Map<?, ?>) modes);
    print("topic", call("org.apache.kafka.storage.internals.log.LogConfig#configKeys"), null);
    String group = "org.apache.kafka.coordinator.group.GroupConfig#";
    print("group", call(group + "configDef", group + "CONFIG_DEF"), null);
  }
}
