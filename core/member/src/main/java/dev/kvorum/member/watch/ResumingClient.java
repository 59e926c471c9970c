package dev.kvorum.member.watch;

/// A client that opens its watches again when their stream ends with `Unavailable`. The clients differ in the revision
/// from which they resume.
public enum ResumingClient {
  /// Resumes after the last revision that it has heard of, and hides progress notifications that its application has
  /// not asked for. Kvorum's client, `etcdctl` and `grpc-proxy` do so.
  EXACT,

  /// Go's `clientv3`. Until its first event, a watch without a start revision resumes *at* the revision of its
  /// creation. The application gets every progress notification. Source: `serveSubstream` in `watch.go`.
  GO,

  /// Like [#GO], but it may resume *at* the revision of a progress notification, as 3.5.0 does.
  GO_BEFORE_3_6;

  /// Go's client takes a response with `canceled` for the answer to its own cancel request, and closes the watch's
  /// channel without an error. Source: `run` in `watch.go`.
  public boolean hidesCancelReason() {
    return this != EXACT;
  }

  /// The start revision with which the client creates `watcher` again, once it has read all responses.
  long resumeRevision(Watcher watcher) {
    long start = watcher.startRevision;
    long created = watcher.createdRevision;
    long event = watcher.eventRevision;
    long progress = watcher.progressRevision;
    if (event > progress) {
      return event + 1;
    }
    if (progress == 0) {
      return start != 0 ? start : this == EXACT ? created + 1 : created;
    }
    return this == GO_BEFORE_3_6 ? progress : progress + 1;
  }
}
