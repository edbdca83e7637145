// SPDX-License-Identifier: Apache-2.0
// Settings.java: prints the settings that a Kafka release knows, a line each: kind, tab, name.
// A line of the kind "limit" has the least and the greatest value of a setting of topics too.
// One of the kind "dynamic" names a setting of brokers that can change while they run.
// One of the kind "value" has what a server.properties may say, as the members of struct server_setting.
// Those of the kinds "default" and "synonym" have the members of struct setting_default and setting_synonym.
// tools/import-settings runs it with the jars of a release.
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

public class Settings {
    private static final Pattern RANGE = Pattern.compile("\\[(-?[0-9.]+),\\.\\.\\.(?:,(-?[0-9.]+))?\\]");
    private static final Pattern WORDS = Pattern.compile("(?:\\(case insensitive\\) )?\\[([A-Za-z][\\w, ]*)\\]");

    /** What lists the names: releases have moved it from class to class. */
    private static final String[][] LISTS = {
        {"topic", "org.apache.kafka.storage.internals.log.LogConfig", "configNames"},
        {"topic", "kafka.log.LogConfig", "configNames"},
        {"broker", "kafka.server.KafkaConfig", "configNames"},
        {"dynamic", "kafka.server.DynamicBrokerConfig", "AllDynamicConfigs"},
        {"dynamic", "org.apache.kafka.server.config.DynamicBrokerConfig", "ALL_DYNAMIC_CONFIGS"},
        {"broker", "kafka.server.DynamicConfig$Broker$", "names"},
        {"broker", "org.apache.kafka.server.config.DynamicConfig$Broker", "names"},
        {"dynamic", "org.apache.kafka.server.config.QuotaConfig", "brokerQuotaConfigs"},
        {"group", "org.apache.kafka.coordinator.group.GroupConfig", "configDef"},
        {"group", "org.apache.kafka.coordinator.group.GroupConfig", "CONFIG_DEF"},
        {"client-metrics", "org.apache.kafka.server.metrics.ClientMetricsConfigs", "configDef"},
        {"client-metrics", "org.apache.kafka.server.metrics.ClientMetricsConfigs", "CONFIG"},
    };

    /** What a method or field of a class, or of an object of Scala, holds; null if there is none. */
    private static Object member(String type, String name) {
        try {
            Class<?> found = Class.forName(type);
            Object object = type.endsWith("$") ? found.getField("MODULE$").get(null) : null;
            for (Method method : found.getMethods())
                if (method.getName().equals(name) && method.getParameterCount() == 0)
                    return method.invoke(object);
            return found.getField(name).get(null);
        } catch (ReflectiveOperationException | LinkageError absent) {
            return null;
        }
    }

    /** The names in a collection of Java or Scala, or in a ConfigDef. */
    private static Set<String> names(Object list) throws ReflectiveOperationException {
        Set<String> names = new TreeSet<>();
        if (list instanceof Collection<?> collection) {
            collection.forEach(name -> names.add((String) name));
        } else if (list.getClass().getName().endsWith(".ConfigDef")) {
            return names(list.getClass().getMethod("names").invoke(list));
        } else {
            Class<?> type = Class.forName("scala.collection.Iterator");
            Method iterator = Class.forName("scala.collection.Iterable").getMethod("iterator");
            Object walk = iterator.invoke(list);
            while ((Boolean) type.getMethod("hasNext").invoke(walk))
                names.add((String) type.getMethod("next").invoke(walk));
        }
        return names;
    }

    /** The validators of ConfigDef keep their limits private, and print them as [1,...] or [0,...,1]. */
    private static void printLimits(String type) throws ReflectiveOperationException {
        Object copy = member(type, "configDefCopy");
        if (copy == null)
            return;
        for (Object key : ((Map<?, ?>) copy.getClass().getMethod("configKeys").invoke(copy)).values()) {
            Matcher range = RANGE.matcher(String.valueOf(key.getClass().getField("validator").get(key)));
            if (range.matches())
                System.out.println("limit\t" + key.getClass().getField("name").get(key) + "\t" + range.group(1) + "\t"
                    + (range.group(2) == null ? "INFINITY" : range.group(2)));
        }
    }

    private static boolean takes(ConfigDef.ConfigKey key, String value) {
        try {
            new ConfigDef().define(key).parse(Map.of(key.name, value));
            return true;
        } catch (ConfigException refused) {
            return false;
        }
    }

    /** Validators do not say what they do with empty values and items, so this tries them. */
    private static String flags(ConfigDef.ConfigKey key, String[] words) {
        List<String> flags = new ArrayList<>();
        String word = words == null ? "a" : words[0];
        boolean isList = key.type == ConfigDef.Type.LIST;
        if ((isList || key.type == ConfigDef.Type.STRING) && takes(key, word)) {
            if (!takes(key, ""))
                flags.add("SETTING_FILLED");
            if (isList && !takes(key, word + ","))
                flags.add("SETTING_NO_GAPS");
            if (words != null && takes(key, word.toLowerCase()) && takes(key, word.toUpperCase()))
                flags.add("SETTING_ANY_CASE");
        }
        return flags.isEmpty() ? "0" : String.join(" | ", flags);
    }

    private static void printValue(ConfigDef.ConfigKey key) {
        String said = String.valueOf(key.validator), least = "-INFINITY", most = "INFINITY";
        Matcher range = RANGE.matcher(said), list = WORDS.matcher(said);
        String[] words = list.matches() ? list.group(1).split(", ") : null;
        if (range.lookingAt()) {
            least = said.endsWith(" or -1") ? "-1" : range.group(1);
            most = range.group(2) == null ? most : range.group(2);
        }
        String flags = said.endsWith(" or -1") && !takes(key, "0") ? "SETTING_NOT_ZERO" : flags(key, words);
        System.out.println(String.join("\t", "value", key.name, "SETTING_" + key.type, flags, least, most,
            words == null ? "NULL" : '"' + String.join(", ", new TreeSet<>(List.of(words))) + '"'));
    }

    /** Kafka does not describe its internal settings, but a topic shows those that it inherits. */
    private static void printDefaults(String resource, ConfigDef all) {
        for (ConfigDef.ConfigKey key : all.configKeys().values()) {
            String value = key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
            if (!key.internalConfig || (value != null && resource.equals("RESOURCE_TOPIC")))
                System.out.println(String.join("\t", "default", key.name, resource,
                    value == null ? "NULL" : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"'));
        }
    }

    /** Before release 3.5 the definition is private. */
    private static ConfigDef topicDefinition() throws ReflectiveOperationException {
        if (member(LISTS[0][1], "configDefCopy") instanceof ConfigDef all)
            return all;
        Class<?> type = Class.forName("kafka.log.LogConfig$");
        for (Field field : type.getDeclaredFields())
            if (field.getName().endsWith("configDef") && field.trySetAccessible())
                return (ConfigDef) field.get(type.getField("MODULE$").get(null));
        throw new NoSuchFieldException("configDef");
    }

    /** What a converter makes of 1 is the unit of its synonym. */
    @SuppressWarnings("unchecked")
    private static void printSynonyms(Object all) throws ReflectiveOperationException {
        if (all == null)
            return;
        for (Map.Entry<String, List<?>> setting : ((Map<String, List<?>>) all).entrySet()) {
            int rank = 0;
            for (Object synonym : setting.getValue()) {
                Object name = synonym.getClass().getMethod("name").invoke(synonym);
                var converter = (Function<String, String>) synonym.getClass().getMethod("converter").invoke(synonym);
                System.out.printf("synonym\t%s\t%d\t\"%s\"\t%s%n", setting.getKey(), rank++, name, converter.apply("1"));
            }
        }
    }

    public static void main(String[] arguments) throws ReflectiveOperationException {
        if (member("kafka.server.KafkaConfig$", "configDef") instanceof ConfigDef all) {
            all.configKeys().values().forEach(Settings::printValue);
            printDefaults("RESOURCE_BROKER", all);
        }
        printDefaults("RESOURCE_TOPIC", topicDefinition());
        printSynonyms(member("kafka.log.LogConfig", "AllTopicConfigSynonyms"));
        printSynonyms(member("org.apache.kafka.server.config.ServerTopicConfigSynonyms", "ALL_TOPIC_CONFIG_SYNONYMS"));
        for (String[] list : LISTS) {
            if (list[0].equals("topic"))
                printLimits(list[1]);
            Object found = member(list[1], list[2]);
            if (found != null)
                for (String name : names(found))
                    System.out.println(list[0] + "\t" + name);
        }
    }
}
