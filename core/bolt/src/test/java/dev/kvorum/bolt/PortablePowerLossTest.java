package dev.kvorum.bolt;

import dev.kvorum.env.Disk;
import dev.kvorum.simdisk.PortableOnSimDisk;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.testing.Tier;
import java.util.List;

/// The same power failures below the portable disk, with fewer crash points.
class PortablePowerLossTest extends PowerLossTest {
  @Override
  Disk above(SimDisk disk) {
    return new PortableOnSimDisk(disk);
  }

  @Override
  int crashPoints() {
    return CRASH_POINTS / 3 + 1;
  }

  @Override
  List<Survival> survivalsOfCompaction() {
    return super.survivalsOfCompaction().subList(0, Tier.count(1, 4));
  }
}
