package dev.kvorum.fuzz;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// bolt's readers: opening, cursors, checker, snapshot, copy, and commits on top of what was read.
final class BoltTargets {
  private BoltTargets() {}

  /// What a target does with a database file.
  interface Exercise {
    void run(byte[] file) throws IOException;
  }

  /// A whole file as it is, behind one byte: odd, its metas are sealed.
  record Raw(List<byte[]> validFiles, Exercise exercise, int inputBytesMax) implements Target {
    @Override
    public List<byte[]> seeds() {
      List<byte[]> seeds = new ArrayList<>();
      for (byte[] file : validFiles) {
        byte[] seed = new byte[1 + file.length];
        seed[0] = 1;
        System.arraycopy(file, 0, seed, 1, file.length);
        seeds.add(seed);
      }
      return seeds;
    }

    @Override
    public void run(byte[] input) throws IOException {
      if (input.length < 2) {
        return;
      }
      byte[] file = Arrays.copyOfRange(input, 1, input.length);
      if (input[0] % 2 != 0) {
        BoltFiles.sealMetas(file);
      }
      exercise.run(file);
    }
  }

  /// A valid file and a script of edits.
  record Edited(List<byte[]> validFiles, Exercise exercise) implements Target {
    @Override
    public int inputBytesMax() {
      return 256;
    }

    @Override
    public List<byte[]> seeds() {
      List<byte[]> seeds = new ArrayList<>();
      for (int i = 0; i < validFiles.size(); i++) {
        seeds.add(new byte[] {(byte) i});
        for (int operation = 0; operation < 10; operation++) {
          seeds.add(new byte[] {(byte) i, (byte) operation, 3, 1, 2, 3, 4, 5});
        }
      }
      return seeds;
    }

    @Override
    public void run(byte[] input) throws IOException {
      exercise.run(BoltEdits.apply(new Input(input), validFiles));
    }
  }
}
