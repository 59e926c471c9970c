package dev.kvorum.member.request;

import dev.kvorum.env.Invariant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A queue that serves clients in equal shares of cost, and the connections of a client likewise. The items of one
/// connection keep their order. Not thread-safe.
///
/// This is weighted fair queuing on two levels (Demers, Keshav and Shenker, 1989). The next item is the one that would
/// finish first if all flows were served at the same time. So a cheap item of a quiet flow comes before the costly
/// items of busy ones. A flow exists only while it has items, and cannot save up service.
public final class FairOrder<T> {
  private final Flow<T> root = new Flow<>("", null, 0);
  private final long burstCost;
  private long flowsMade;

  /// The connection that was served last, and how much more it may have before the next one gets its turn.
  private Flow<T> current = root;
  private long burstLeft;

  /// The place of a value in the queue.
  public static final class Item<T> {
    private final T value;
    private final long cost;
    private final ClientId client;

    private Item(T value, long cost, ClientId client) {
      this.value = value;
      this.cost = cost;
      this.client = client;
    }
  }

  /// All clients, one client, or one connection. Only a connection has items.
  private static final class Flow<T> implements Comparable<Flow<T>> {
    final String name;
    final @Nullable Flow<T> parent;
    final long number;
    final SequencedSet<Item<T>> items = new LinkedHashSet<>(2);
    final Map<String, Flow<T>> children = new HashMap<>();
    final TreeSet<Flow<T>> byFinish = new TreeSet<>();

    /// The items of this flow and of its children.
    int size;

    /// The service that each child would have had by now, if all had been served at the same time.
    long virtualTime;

    /// The service of this flow, in the virtual time of its parent, before and after its next item.
    long served;
    long finish;

    Flow(String name, @Nullable Flow<T> parent, long number) {
      this.name = name;
      this.parent = parent;
      this.number = number;
      this.served = parent == null ? 0 : parent.virtualTime;
    }

    Flow<T> nextConnection() {
      return byFinish.isEmpty() ? this : byFinish.first().nextConnection();
    }

    @Override
    public int compareTo(Flow<T> other) {
      return finish != other.finish ? Long.compare(finish, other.finish) : Long.compare(number, other.number);
    }
  }

  /// @param burstCost a connection is served this much in a row if it has enough items, so that their responses can
  ///     leave together
  public FairOrder(long burstCost) {
    this.burstCost = burstCost;
  }

  /// @param cost positive
  public Item<T> add(ClientId client, T value, long cost) {
    Flow<T> connection = child(child(root, client.name()), client.connection());
    Item<T> item = new Item<>(value, cost, client);
    connection.items.add(item);
    resize(connection, 1);
    if (connection.size == 1) {
      reorder(connection);
    }
    return item;
  }

  /// The next item, or null if there is none.
  public @Nullable T peek() {
    return isEmpty() ? null : nextConnection().items.getFirst().value;
  }

  /// Removes the next item, and charges its cost. The queue must not be empty.
  public T remove() {
    Flow<T> connection = nextConnection();
    burstLeft = isInBurst() ? burstLeft : burstCost;
    current = connection;
    Item<T> item = connection.items.removeFirst();
    burstLeft -= item.cost;
    resize(connection, -1);
    charge(connection, item.cost);
    return item.value;
  }

  private Flow<T> nextConnection() {
    return isInBurst() ? current : root.nextConnection();
  }

  private boolean isInBurst() {
    return !current.items.isEmpty() && current.items.getFirst().cost <= burstLeft;
  }

  /// Charges a cost that has become known only afterwards. It delays the items that the client has in the queue.
  public void charge(ClientId client, long cost) {
    Flow<T> ofClient = root.children.get(client.name());
    if (ofClient != null) {
      charge(ofClient.children.getOrDefault(client.connection(), ofClient), cost);
    }
  }

  /// Removes an item without charging it.
  void remove(Item<?> item) {
    Flow<T> connection = Objects.requireNonNull(find(item.client));
    Invariant.check(connection.items.remove(item), "an item is removed twice");
    resize(connection, -1);
    reorder(connection);
  }

  public boolean isEmpty() {
    return root.size == 0;
  }

  int sizeOfClient(ClientId client) {
    Flow<T> ofClient = root.children.get(client.name());
    return ofClient == null ? 0 : ofClient.size;
  }

  int sizeOfConnection(ClientId client) {
    Flow<T> connection = find(client);
    return connection == null ? 0 : connection.size;
  }

  /// The cost of the connection's next item, or [Long#MAX_VALUE] if it has none.
  long nextCost(ClientId client) {
    Flow<T> connection = find(client);
    return connection == null ? Long.MAX_VALUE : connection.items.getFirst().cost;
  }

  private @Nullable Flow<T> find(ClientId client) {
    Flow<T> ofClient = root.children.get(client.name());
    return ofClient == null ? null : ofClient.children.get(client.connection());
  }

  private Flow<T> child(Flow<T> parent, String name) {
    Flow<T> child = parent.children.get(name);
    if (child == null) {
      child = new Flow<>(name, parent, ++flowsMade);
      parent.children.put(name, child);
    }
    return child;
  }

  private void resize(Flow<T> connection, int change) {
    for (Flow<T> flow = connection; flow != null; flow = flow.parent) {
      flow.size += change;
    }
  }

  private void charge(Flow<T> first, long cost) {
    for (Flow<T> flow = first; flow.parent != null; flow = flow.parent) {
      flow.served += cost;
      flow.parent.virtualTime += Math.ceilDiv(cost, flow.parent.children.size());
    }
    reorder(first);
  }

  /// Moves a flow and its ancestors to their places, or removes them if they are empty.
  private void reorder(Flow<T> first) {
    for (Flow<T> flow = first; flow.parent != null; flow = flow.parent) {
      Flow<T> parent = flow.parent;
      parent.byFinish.remove(flow);
      if (flow.size == 0) {
        parent.children.remove(flow.name);
      } else {
        flow.finish = flow.served + flow.nextConnection().items.getFirst().cost;
        parent.byFinish.add(flow);
      }
    }
  }
}
