package dev.kvorum.junit;

/// The methods of [EtcdMember] that have no argument and no result.
enum MemberAction {
  STOP,
  KILL,
  RESTART,
  PAUSE,
  RESUME,
  CUT_OFF,
  RECONNECT,
  FILL_DISK,
  REPAIR_DISK
}
