package dev.kvorum.sim.net;

import dev.kvorum.env.Disk;
import dev.kvorum.raft.Message;
import dev.kvorum.state.backend.ReceivedDigests;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A leader's database on its way to another member.
public final class SentDatabase {
  private final Message.InstallSnapshot message;
  private final byte[] bytes;
  private @Nullable String digest;
  private Runnable onAccepted = () -> {};

  SentDatabase(Message.InstallSnapshot message, byte[] bytes, @Nullable String digest) {
    this.message = message;
    this.bytes = bytes;
    this.digest = digest;
  }

  public Message.InstallSnapshot message() {
    return message;
  }

  /// The receiver gets any change to this array.
  public byte[] bytes() {
    return bytes;
  }

  /// The receiver cannot verify the bytes, as if the sender had no checksums.
  public void dropDigest() {
    digest = null;
  }

  /// @param listener runs when the receiver has kept the database
  public void onAccepted(Runnable listener) {
    onAccepted = listener;
  }

  void accepted() {
    onAccepted.run();
  }

  void verify(Disk disk, Path copy) throws IOException {
    if (digest != null) {
      ReceivedDigests.verifyAndRecord(disk, copy, digest);
    }
  }
}
