package dev.kvorum.inspect.diagnosis;

/// What a member tells about the program that it runs in.
///
/// @param release the version of Kvorum
/// @param mayAddC2 whether the JIT compiler C2 is off by default, although the processors and the memory suffice for it
public record ServerProgram(String release, boolean mayAddC2) {}
