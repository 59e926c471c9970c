package dev.kvorum.interop.recipes;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.locks.Deployment;
import dev.kvorum.rig.Program;
import java.nio.file.Path;

/// The servers that the recipes must work with.
enum ServerProgram {
  KVORUM,
  ETCD;

  Deployment deployment(Path directory) {
    return new Deployment(directory, this == KVORUM ? Program.underTest() : RealPrograms.etcd());
  }
}
