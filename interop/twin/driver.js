// npm's etcd3 in the twin trial. Driver.java in dev.kvorum.interop.twin describes the commands and the replies.
const readline = require('node:readline');
const { Etcd3 } = require('etcd3');

const describe = (error) => `${error.constructor.name} ${error.message}`;

const commands = {
  async put(client, reply, key, size) {
    await client.put(key).value('x'.repeat(Number(size)));
  },

  async get(client, reply, key) {
    await client.get(key).string();
  },

  async watch(client, reply, prefix) {
    const watcher = await client.watch().prefix(prefix).create();
    watcher
      .on('put', (kv) => reply('event', kv.mod_revision))
      .on('data', (response) => response.events.length === 0 && reply('error', 'EmptyResponse'))
      .on('disconnected', (error) => reply('error', describe(error)))
      .on('error', (error) => reply('ended', describe(error)));
  },

  async lease(client, reply, key, ttl) {
    const lease = client.lease(Number(ttl));
    lease.on('lost', (error) => reply('ended', describe(error)));
    await lease.put(key).value('');
  },

  // The library's lock cannot wait, and its election can.
  lock(client, reply, name, ttl) {
    const campaign = client.election(name, Number(ttl)).campaign('');
    campaign.on('error', (error) => reply('ended', describe(error)));
    return new Promise((resolve) => campaign.on('elected', resolve));
  },
};

// The library leaves some promises without a handler. One application's error must not end the others.
process.on('unhandledRejection', (error) => console.error(error));

const clients = new Map();
readline
  .createInterface({ input: process.stdin })
  .on('close', () => process.exit(0))
  .on('line', (line) => {
    const [number, endpoints, verb, ...words] = line.split(' ');
    const reply = (outcome, text = '') => console.log(`${number} ${outcome} ${text}`.replace(/\s+/g, ' '));
    if (!clients.has(endpoints)) {
      clients.set(endpoints, new Etcd3({ hosts: endpoints.split(',') }));
    }
    commands[verb](clients.get(endpoints), reply, ...words).then(
      () => reply('ok'),
      (error) => reply('ended', describe(error)),
    );
  });
