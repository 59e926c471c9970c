package dev.kvorum.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Notices that another program has changed or replaced a db that a [PortableDisk] has open. On Linux, the portable
/// lock does not keep etcd and bbolt away from the file. A member that went on writing would mix its pages with theirs.
///
/// Each bbolt commit ends with the write of a meta page at the start of the file. The check runs before each write to
/// the start, and before the write that follows one. These are the last and the first write of a commit.
final class ForeignChangeCheck {
  /// Both meta pages, at the usual page size.
  private static final int HEAD_BYTES = 2 * BlockMapping.BLOCK_BYTES;

  private final PortableContent file;
  private ByteBuffer head;
  private boolean betweenCommits = true;

  ForeignChangeCheck(PortableContent file) throws IOException {
    this.file = file;
    this.head = file.readPadded(0, HEAD_BYTES);
  }

  /// @throws IOException when another program has changed the file
  void beforeChange(long position) throws IOException {
    if (position >= HEAD_BYTES && !betweenCommits) {
      return;
    }
    if (file.isReplaced()) {
      throw refusal("replaced");
    }
    if (!Arrays.equals(head.array(), file.readPadded(0, HEAD_BYTES).array())) {
      throw refusal("changed");
    }
    betweenCommits = false;
  }

  void afterChange(long position) throws IOException {
    if (position < HEAD_BYTES) {
      head = file.readPadded(0, HEAD_BYTES);
      betweenCommits = true;
    }
  }

  private IOException refusal(String verb) {
    return new IOException("another program has " + verb + " " + file.path() + " while it was in use");
  }
}
