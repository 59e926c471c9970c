package dev.kvorum.member.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.Caller;
import org.junit.jupiter.api.Test;

class LeaseClientsTest {
  @Test
  void theLeastRecentlyRenewedLeaseIsDropped() {
    LeaseClients clients = new LeaseClients();
    for (long id = 1; id <= LeaseClients.LEASES_MAX; id++) {
      clients.put(id, Caller.LOCAL, 0);
    }
    clients.put(1, Caller.LOCAL, 7);
    clients.put(-1, Caller.LOCAL, 8);
    assertThat(clients.get(1)).isEqualTo(new LeaseClients.Client("local", "", 7));
    assertThat(clients.get(2)).isNull();
    assertThat(clients.get(3)).isNotNull();
  }
}
