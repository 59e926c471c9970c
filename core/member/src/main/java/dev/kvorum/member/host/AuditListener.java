package dev.kvorum.member.host;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.request.Caller;
import org.jspecify.annotations.Nullable;

/// Receives the outcome of each API request on any transport, for the audit log. Any thread; must not block.
public interface AuditListener {
  /// Does nothing. Requests are not wrapped for it.
  AuditListener NONE =
      new AuditListener() {
        @Override
        public void granted(Asked asked, @Nullable Encoded answer) {}

        @Override
        public void refused(Asked asked, EtcdException why) {}
      };

  /// @param method `package.Service/Method`
  /// @param request as it was parsed
  /// @param caller with its login, if authentication succeeded
  record Asked(String method, Object request, Caller caller) {}

  /// The request succeeded. A stream is reported before its first response.
  ///
  /// @param answer null for a stream or a chunked response
  void granted(Asked asked, @Nullable Encoded answer);

  void refused(Asked asked, EtcdException why);
}
