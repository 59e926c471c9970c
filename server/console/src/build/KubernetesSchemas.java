import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.kubernetes.client.proto.Meta;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Writes the protobuf schemas of Kubernetes' Java client to the ES module that the argument names. The console's
/// `kubernetes/schemas.d.ts` describes that module.
final class KubernetesSchemas {
  private static final Map<String, String> messages = new TreeMap<>();

  public static void main(String[] arguments) throws Exception {
    URI location = Meta.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    try (ZipFile jar = new ZipFile(Path.of(location).toFile())) {
      for (String entry : jar.stream().map(ZipEntry::getName).filter(name -> name.matches("[^$]*\\.class")).toList()) {
        Class<?> outer = Class.forName(entry.replace(".class", "").replace('/', '.'));
        FileDescriptor file = (FileDescriptor) outer.getMethod("getDescriptor").invoke(null);
        file.getMessageTypes().stream().filter(KubernetesSchemas::isKind).forEach(KubernetesSchemas::add);
      }
    }
    Path output = Path.of(arguments[0]);
    Files.createDirectories(output.getParent());
    Files.writeString(output, "export default {\n" + String.join(",\n", messages.values()) + "\n};\n");
  }

  /// The kinds outside `k8s.io.api`, such as `CustomResourceDefinition`, are stored as JSON.
  private static boolean isKind(Descriptor message) {
    FieldDescriptor metadata = message.findFieldByName("metadata");
    return message.getFullName().startsWith("k8s.io.api.")
        && metadata != null
        && type(metadata).equals("meta.v1.ObjectMeta");
  }

  private static void add(Descriptor message) {
    if (messages.putIfAbsent(name(message), "") != null) {
      return;
    }
    StringJoiner fields = new StringJoiner(",", "'" + name(message) + "':{", "}");
    for (FieldDescriptor field : message.getFields()) {
      FieldDescriptor value = field.isMapField() ? field.getMessageType().findFieldByName("value") : field;
      String shape = field.isMapField() ? ",'map'" : field.isRepeated() ? ",'list'" : "";
      fields.add(field.getNumber() + ":['" + field.getName() + "','" + type(value) + "'" + shape + "]");
      if (value.getType() == FieldDescriptor.Type.MESSAGE) {
        add(value.getMessageType());
      }
    }
    messages.put(name(message), fields.toString());
  }

  private static String type(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> name(field.getMessageType());
      case BOOL, BYTES, INT32, INT64, STRING -> field.getType().name().toLowerCase(Locale.ROOT);
      default -> throw new IllegalStateException("the console cannot decode the type of " + field.getFullName());
    };
  }

  /// The last three parts, such as `core.v1.Pod`.
  private static String name(Descriptor message) {
    return message.getFullName().replaceFirst(".*\\.(\\w+\\.\\w+\\.\\w+)", "$1");
  }
}
