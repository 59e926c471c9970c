package dev.kvorum.state;

import dev.kvorum.state.request.Request;

/// One replicated request with its header: what the data of a normal log entry says.
public record Proposal(RequestHeader header, Request request) {}
