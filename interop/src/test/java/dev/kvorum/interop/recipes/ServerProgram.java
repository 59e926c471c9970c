package dev.kvorum.interop.recipes;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.locks.Deployment;
import dev.kvorum.testing.Repository;
import java.nio.file.Path;

/// The servers that the recipes must work with.
enum ServerProgram {
  KVORUM,
  ETCD;

  Deployment deployment(Path directory) {
    Path real = RealPrograms.directory();
    return new Deployment(directory, this == KVORUM ? Repository.server() : real.resolve("etcd"), real);
  }
}
