package dev.kvorum.jars;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kvorum.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The main classes of modules, before any relocation.
final class CompiledModules {
  private final Map<String, String> moduleOfClass = new HashMap<>();
  private final JavaClasses classes;

  /// Reads neither the generated classes of `protos` nor those of libraries. The rules need only their names.
  ///
  /// @param modules `api` before `client`, which has a copy of its classes
  CompiledModules(Collection<String> modules) throws IOException {
    List<Path> directories = new ArrayList<>();
    for (String module : modules) {
      Path directory = Repository.module(module).resolve("target/classes");
      try (Stream<Path> files = Files.walk(directory)) {
        files.map(file -> directory.relativize(file).toString())
            .filter(name -> name.endsWith(".class"))
            .map(name -> name.replace(".class", "").replace(File.separatorChar, '.'))
            .forEach(name -> moduleOfClass.putIfAbsent(name, module));
      }
      if (!module.equals("protos")) {
        directories.add(directory);
      }
    }
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    classes = new ClassFileImporter().importPaths(directories);
  }

  JavaClasses of(Collection<String> modules) {
    return classes.that(areIn(modules));
  }

  DescribedPredicate<JavaClass> areIn(Collection<String> modules) {
    return DescribedPredicate.describe(
        "are in " + modules,
        type -> modules.contains(moduleOfClass.getOrDefault(type.getBaseComponentType().getName(), "")));
  }
}
