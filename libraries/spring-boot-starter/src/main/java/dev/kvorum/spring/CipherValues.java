package dev.kvorum.spring;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.bootstrap.encrypt.KeyProperties;
import org.springframework.cloud.bootstrap.encrypt.RsaProperties;
import org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/// Spring Cloud's `{cipher}` values. Spring Cloud decrypts those of the files once, before etcd is read, and puts the
/// results into a source that overrides all others.
final class CipherValues {
  /// The name of Spring Cloud's source.
  static final String DECRYPTED = "decrypted";

  /// The name of the source with the [#overrides].
  static final String OVERRIDES = "etcd overrides of decrypted";

  private static final System.Logger LOG = System.getLogger(CipherValues.class.getName());
  private static final String PREFIX = "{cipher}";
  private static final boolean HAS_SPRING_CLOUD =
      isPresent("org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils")
          && isPresent("org.springframework.security.crypto.encrypt.TextEncryptor");

  private CipherValues() {}

  /// Returns any other value unchanged, and also a `{cipher}` value if the application has no key.
  static Object decrypt(Environment environment, String name, Object value) {
    return HAS_SPRING_CLOUD && value instanceof String text && text.startsWith(PREFIX)
        ? SpringCloud.decrypt(environment, name, text)
        : value;
  }

  /// The imported properties that take precedence over an encrypted value in a file. A list counts as one property.
  ///
  /// @param imported the properties of the imports, by the name of their source
  static Map<String, Object> overrides(MutablePropertySources sources, Map<String, Map<String, Object>> imported) {
    Set<ConfigurationPropertyName> open = new HashSet<>();
    sources.stream()
        .filter(source -> source.getName().equals(DECRYPTED))
        .forEach(source -> namesOf(source).forEach(name -> open.add(withoutIndex(name))));
    Map<String, Object> overrides = new LinkedHashMap<>();
    for (PropertySource<?> source : sources) {
      Map<String, Object> properties = imported.get(source.getName());
      if (properties != null) {
        properties.forEach((name, value) -> {
          if (open.contains(withoutIndex(name))) {
            overrides.put(name, value);
          }
        });
        properties.keySet().forEach(name -> open.remove(withoutIndex(name)));
      } else if (!Set.of(DECRYPTED, OVERRIDES).contains(source.getName())) {
        namesOf(source).forEach(name -> open.remove(withoutIndex(name)));
      }
    }
    return overrides;
  }

  private static List<String> namesOf(PropertySource<?> source) {
    return source instanceof EnumerablePropertySource<?> listed ? List.of(listed.getPropertyNames()) : List.of();
  }

  private static ConfigurationPropertyName withoutIndex(String name) {
    return ConfigurationPropertyName.adapt(name.replaceFirst("\\[\\d+].*", ""), '.');
  }

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, CipherValues.class.getClassLoader());
  }

  /// A class of its own, so that it is loaded only with Spring Cloud.
  private static final class SpringCloud {
    static String decrypt(Environment environment, String name, String text) {
      Binder binder = Binder.get(environment);
      KeyProperties key = binder.bindOrCreate("encrypt", KeyProperties.class);
      if (!TextEncryptorUtils.keysConfigured(key)
          || !environment.getProperty("spring.cloud.decrypt-environment-post-processor.enabled", Boolean.class, true)) {
        return text;
      }
      try {
        return TextEncryptorUtils.createTextEncryptor(key, binder.bindOrCreate("encrypt.rsa", RsaProperties.class))
            .decrypt(text.substring(PREFIX.length()));
      } catch (RuntimeException e) {
        if (key.isFailOnError()) {
          throw new IllegalArgumentException("cannot decrypt " + name, e);
        }
        LOG.log(Level.WARNING, "Cannot decrypt " + name + ", so it is empty");
        return "";
      }
    }
  }
}
