package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.Output;
import java.util.HexFormat;

/// Writes keys and their values for `-w simple`: a line for the key, and one for the value.
///
/// @param isHex whether each byte is shown as `\x6b`
/// @param hasKeys whether keys are shown, too
record Pairs(Output out, boolean isHex, boolean hasKeys) {
  static Pairs of(Display display) {
    return new Pairs(display.out(), display.isHex(), true);
  }

  /// @param pair a `KeyValue`
  void show(Message pair) throws WireFormatException {
    if (hasKeys) {
      line(pair.message(Pb.KeyValue.KEY));
    }
    line(pair.message(Pb.KeyValue.VALUE));
  }

  private void line(Message bytes) {
    if (isHex) {
      out.text(HexFormat.of().withPrefix("\\x").formatHex(bytes.content()));
    } else {
      bytes.writeTo(out);
    }
    out.text("\n");
  }
}
