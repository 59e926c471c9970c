package dev.kvorum.env.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.NoSuchElementException;

/// The full symbol table of a shared library (`elf(5)`, 64 bits). Unlike `dlsym`, it has the hidden functions, too.
final class SymbolTable {
  /// Every JNI library exports it, so its address tells where the library is loaded.
  private static final String EXPORTED = "JNI_OnLoad";

  private static final int SECTIONS_AT = 40;
  private static final int SECTION_COUNT_AT = 60;

  private static final int SECTION_BYTES = 64;
  private static final int TYPE_AT = 4;
  private static final int OFFSET_AT = 24;
  private static final int SIZE_AT = 32;
  private static final int LINK_AT = 40;
  private static final int SHT_SYMTAB = 2;

  private static final int SYMBOL_BYTES = 24;
  private static final int VALUE_AT = 8;

  private SymbolTable() {}

  /// Loads a JNI library for good, and returns the address of one of its functions.
  @SuppressWarnings("restricted")
  static MemorySegment find(Path library, String name) throws IOException {
    try (FileChannel channel = FileChannel.open(library);
        Arena arena = Arena.ofConfined()) {
      long exported = SymbolLookup.libraryLookup(library, Arena.global()).findOrThrow(EXPORTED).address();
      ByteBuffer file = channel.map(MapMode.READ_ONLY, 0, channel.size(), arena).asByteBuffer();
      file.order(ByteOrder.LITTLE_ENDIAN);
      return MemorySegment.ofAddress(exported - valueOf(EXPORTED, file) + valueOf(name, file));
    } catch (IllegalArgumentException | NoSuchElementException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static long valueOf(String name, ByteBuffer file) throws IOException {
    return file.getLong(symbol(name, file) + VALUE_AT);
  }

  private static int symbol(String name, ByteBuffer file) throws IOException {
    byte[] wanted = (name + "\0").getBytes(StandardCharsets.US_ASCII);
    for (int index = 0; index < file.getChar(SECTION_COUNT_AT); index++) {
      int table = section(index, file);
      if (file.getInt(table + TYPE_AT) == SHT_SYMTAB) {
        int names = file.getInt(section(file.getInt(table + LINK_AT), file) + OFFSET_AT);
        int first = file.getInt(table + OFFSET_AT);
        for (int symbol = first, end = first + file.getInt(table + SIZE_AT); symbol < end; symbol += SYMBOL_BYTES) {
          if (hasAt(names + file.getInt(symbol), wanted, file)) {
            return symbol;
          }
        }
      }
    }
    throw new IOException("the library has no symbol " + name + "; it must not be stripped");
  }

  private static int section(int index, ByteBuffer file) {
    return file.getInt(SECTIONS_AT) + index * SECTION_BYTES;
  }

  private static boolean hasAt(int position, byte[] text, ByteBuffer file) {
    for (int i = 0; i < text.length; i++) {
      if (file.get(position + i) != text[i]) {
        return false;
      }
    }
    return true;
  }
}
