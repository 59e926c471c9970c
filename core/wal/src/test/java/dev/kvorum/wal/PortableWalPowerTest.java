package dev.kvorum.wal;

import dev.kvorum.env.Disk;
import dev.kvorum.simdisk.PortableOnSimDisk;
import dev.kvorum.simdisk.SimDisk;

/// The same power failures below the portable disk, with a third of the crash points.
class PortableWalPowerTest extends WalPowerTest {
  @Override
  Disk above(SimDisk disk) {
    return new PortableOnSimDisk(disk);
  }

  @Override
  int crashPoints() {
    return POINTS / 3 + 1;
  }
}
