package dev.kvorum.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// [PowerLossTest] with checksums: a power loss causes no false alarm, and leaves no checksums of another state.
class ChecksumPowerLossTest extends PowerLossTest {
  private static final Path CHECKSUMS = Path.of("/data/checksums");

  private static final class UnknownContent implements ChecksumOptions.Content {
    @Override
    public long version(Tx state) {
      return 0;
    }

    @Override
    public @Nullable String name(byte[] key, byte[] value) {
      return null;
    }
  }

  @Override
  Bolt open(SimDisk disk, BoltOptions options) throws IOException {
    Bolt bolt = Bolt.open(disk, FILE, options, new ChecksumOptions(CHECKSUMS, FILE, new UnknownContent()));
    Checksums checksums = Objects.requireNonNull(bolt.checksums());
    if (checksums.rebuildReason() != null) {
      assertThat(checksums.rebuildReason()).as("before the first commit, or a torn sector").endsWith("unreadable");
    }
    checksums.listen(
        new Checksums.Listener() {
          @Override
          public void damaged(CorruptionException finding) {
            throw new AssertionError(finding);
          }

          @Override
          public void notSaved(IOException failure) {
            throw new AssertionError(failure);
          }
        });
    return bolt;
  }

  @Override
  int crashPoints() {
    return CRASH_POINTS / 3;
  }

  @Override
  List<Survival> survivalsOfCompaction() {
    return List.of(Survival.NOTHING);
  }
}
