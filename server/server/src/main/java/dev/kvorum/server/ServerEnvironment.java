package dev.kvorum.server;

import dev.kvorum.env.World;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.Handshakes;
import java.util.concurrent.Executor;

/// What the program around an [EtcdServer] provides. The server ends none of it.
///
/// @param budget what requests in flight may take
/// @param hashing the threads that hash passwords
/// @param connections the loops of client connections
/// @param peers the loops of connections between members; they are separate, so that clients cannot delay heartbeats
public record ServerEnvironment(
    World world,
    MemoryBudget budget,
    Executor hashing,
    EventLoops connections,
    EventLoops peers,
    Handshakes handshakes) {}
