package dev.kvorum.testing;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.annotation.Inherited;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.Target;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Lists what a caller can rely on in public types, as lines of the form `TYPE: FACT`.
///
/// Each line is one fact. So a compatible change only adds lines, and a change that can break a caller removes one. The
/// exception is a new abstract method, which [ApiFile] recognizes.
public final class Signatures {
  static final String EXTENSIBLE = "can be extended";
  static final String ABSTRACT = "abstract ";

  private final Class<?> type;
  private final SortedSet<String> lines;

  private Signatures(Class<?> type, SortedSet<String> lines) {
    this.type = type;
    this.lines = lines;
  }

  /// The lines of the public types among `types`, with their nested types.
  public static SortedSet<String> of(Class<?>... types) {
    SortedSet<String> lines = new TreeSet<>();
    for (Class<?> type : types) {
      if (isVisible(type.getModifiers())) {
        new Signatures(type, lines).describe();
        lines.addAll(of(type.getDeclaredClasses()));
      }
    }
    return lines;
  }

  /// The lines of the package of `anchor`, without its subpackages. `anchor` must be loaded from a directory.
  public static SortedSet<String> ofPackage(Class<?> anchor)
      throws IOException, URISyntaxException, ClassNotFoundException {
    Path classes = Path.of(anchor.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<Class<?>> types = new ArrayList<>();
    try (Stream<Path> files = Files.list(classes.resolve(anchor.getPackageName().replace('.', '/')))) {
      for (String file : files.map(path -> path.getFileName().toString()).toList()) {
        if (file.matches("\\w+\\.class")) {
          String name = anchor.getPackageName() + "." + file.replace(".class", "");
          types.add(Class.forName(name, false, anchor.getClassLoader()));
        }
      }
    }
    return of(types.toArray(Class<?>[]::new));
  }

  private void describe() {
    add(kind() + (type.getTypeParameters().length == 0 ? "" : " " + typeParameters(type.getTypeParameters()).strip()));
    if (isExtensible()) {
      add(EXTENSIBLE);
    }
    if (type.isRecord()) {
      add("components " + Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList());
    }
    if (type.isAnnotation()) {
      describeAnnotation();
    }
    describeSupertypes(type);
    Stream.of(type.getDeclaredConstructors()).filter(Signatures::isVisible).forEach(this::describe);
    members(type).filter(Signatures::isVisible).filter(Signatures::isOurs).forEach(this::describe);
  }

  private String kind() {
    if (type.isInterface()) {
      return type.isAnnotation() ? "annotation" : "interface";
    }
    return Modifier.isAbstract(type.getModifiers()) && isExtensible() ? "class that is abstract" : "class";
  }

  private boolean isExtensible() {
    return !Modifier.isFinal(type.getModifiers())
        && !type.isSealed()
        && (type.isInterface() || Stream.of(type.getDeclaredConstructors()).anyMatch(Signatures::isVisible));
  }

  private void describeAnnotation() {
    Retention retention = type.getAnnotation(Retention.class);
    add("retention " + (retention == null ? "CLASS" : retention.value()));
    Target target = type.getAnnotation(Target.class);
    if (target == null) {
      add("any target");
    } else {
      Stream.of(target.value()).forEach(element -> add("target " + element));
    }
    if (type.isAnnotationPresent(Inherited.class)) {
      add("inherited");
    }
    if (type.isAnnotationPresent(Repeatable.class)) {
      add("repeatable");
    }
  }

  private void describeSupertypes(Class<?> subtype) {
    List<Class<?>> raw = new ArrayList<>(List.of(subtype.getInterfaces()));
    List<Type> generic = new ArrayList<>(List.of(subtype.getGenericInterfaces()));
    if (subtype.getSuperclass() != null && subtype.getSuperclass() != Object.class) {
      raw.add(subtype.getSuperclass());
      generic.add(subtype.getGenericSuperclass());
    }
    for (int i = 0; i < raw.size(); i++) {
      if (isVisible(raw.get(i).getModifiers())) {
        add("extends " + generic.get(i).getTypeName());
      }
      if (!isOfTheJdk(raw.get(i))) {
        describeSupertypes(raw.get(i));
      }
    }
  }

  /// The public members, including inherited ones, and the protected members of the class and its superclasses.
  private static Stream<Member> members(Class<?> type) {
    List<Member> members = new ArrayList<>(List.of(type.getMethods()));
    members.addAll(List.of(type.getFields()));
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      Stream.<Member>concat(Stream.of(owner.getDeclaredMethods()), Stream.of(owner.getDeclaredFields()))
          .filter(member -> Modifier.isProtected(member.getModifiers()))
          .forEach(members::add);
    }
    return members.stream();
  }

  private void describe(Member member) {
    int modifiers = member.getModifiers();
    StringBuilder line = new StringBuilder();
    if (Modifier.isAbstract(modifiers) && isExtensible() && ((Method) member).getDefaultValue() == null) {
      line.append(ABSTRACT);
    }
    boolean finalMatters = member instanceof Field || isExtensible();
    int shown = modifiers & (Modifier.PROTECTED | Modifier.STATIC | (finalMatters ? Modifier.FINAL : 0));
    line.append(shown == 0 ? "" : Modifier.toString(shown) + " ");
    if (member instanceof Field field) {
      line.append(field.getGenericType().getTypeName()).append(' ').append(field.getName());
    } else {
      line.append(signature((Executable) member));
    }
    add(line.toString());
  }

  private static String signature(Executable executable) {
    String name =
        executable instanceof Method method
            ? method.getGenericReturnType().getTypeName() + " " + method.getName()
            : "new";
    String parameters = names(executable.getGenericParameterTypes(), ", ");
    String exceptions = names(executable.getGenericExceptionTypes(), ", ");
    return typeParameters(executable.getTypeParameters())
        + name
        + "(" + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters) + ")"
        + (exceptions.isEmpty() ? "" : " throws " + exceptions);
  }

  private static String typeParameters(TypeVariable<?>[] variables) {
    return variables.length == 0
        ? ""
        : Stream.of(variables)
            .map(variable -> variable.getName() + " extends " + names(variable.getBounds(), " & "))
            .collect(joining(", ", "<", "> "));
  }

  private static String names(Type[] types, String separator) {
    return Arrays.stream(types).map(Type::getTypeName).collect(joining(separator));
  }

  /// Names in `java.lang` and in the type's own package are written without the package.
  private void add(String fact) {
    String packages = "\\b(java\\.lang|" + type.getPackageName().replace(".", "\\.") + ")\\.(?=[A-Z])";
    lines.add(type.getName() + ": " + fact.replaceAll(packages, ""));
  }

  /// Every object has `equals`, `hashCode` and `toString`, whether or not its class overrides them.
  private static boolean isOurs(Member member) {
    boolean isOfObject =
        member instanceof Method method
            && Stream.of(Object.class.getMethods())
                .anyMatch(
                    other ->
                        other.getName().equals(method.getName())
                            && Arrays.equals(other.getParameterTypes(), method.getParameterTypes()));
    return !isOfObject && !isOfTheJdk(member.getDeclaringClass());
  }

  private static boolean isOfTheJdk(Class<?> type) {
    return type.getName().startsWith("java.");
  }

  private static boolean isVisible(Member member) {
    return isVisible(member.getModifiers());
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
