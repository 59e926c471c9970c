package dev.kvorum.sim.mutant;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A mutant's classes in the place of this JVM's own, until [#close].
record Redefinition(Instrumentation jvm, List<ClassDefinition> originals) implements AutoCloseable {
  /// @return null if the mutant adds or removes a class, a field or a method, which the JVM refuses. Also if it changes
  ///     a static initializer, which would not run again
  static @Nullable Redefinition tryWith(Instrumentation jvm, Path classes) throws IOException {
    List<ClassDefinition> originals = new ArrayList<>();
    List<ClassDefinition> mutated = new ArrayList<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        String name = ClassFile.of().parse(bytes).thisClass().asInternalName();
        Class<?> type = Class.forName(name.replace('/', '.')); // initializes it with the original code
        try (InputStream in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
          originals.add(new ClassDefinition(type, in.readAllBytes()));
        }
        if (!initializer(bytes).equals(initializer(originals.getLast().getDefinitionClassFile()))) {
          return null;
        }
        mutated.add(new ClassDefinition(type, bytes));
      }
      jvm.redefineClasses(mutated.toArray(ClassDefinition[]::new));
      return new Redefinition(jvm, originals);
    } catch (ClassNotFoundException | UnmodifiableClassException | UnsupportedOperationException refused) {
      return null;
    }
  }

  private static List<String> initializer(byte[] classFile) {
    return ClassFile.of().parse(classFile).methods().stream()
        .filter(method -> method.methodName().equalsString("<clinit>"))
        .flatMap(method -> method.code().orElseThrow().elementStream())
        .filter(Instruction.class::isInstance)
        .map(Object::toString)
        .toList();
  }

  @Override
  public void close() throws ClassNotFoundException {
    try {
      jvm.redefineClasses(originals.toArray(ClassDefinition[]::new));
    } catch (UnmodifiableClassException e) {
      throw new IllegalStateException("the JVM has redefined the same classes before", e);
    }
  }
}
