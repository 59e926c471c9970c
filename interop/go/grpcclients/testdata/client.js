// The checks of go_test.go for @grpc/grpc-js.
//
// usage: PROTOS=DIR node client.js ENDPOINT IDLE_SECONDS PING_TIMEOUT_SECONDS [CA KEY CERT]
'use strict';

const assert = require('node:assert/strict');
const crypto = require('node:crypto');
const fs = require('node:fs');
const timers = require('node:timers/promises');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

const REQUEST_LIMIT = 1536 << 10;

const [endpoint, idleSeconds, pingTimeoutSeconds, ...tlsFiles] = process.argv.slice(2);
const { etcdserverpb, v3lockpb } = grpc.loadPackageDefinition(
  loader.loadSync(['etcdserverpb/rpc.proto', 'v3lockpb/v3lock.proto'], {
    includeDirs: [process.env.PROTOS], longs: String, enums: String, defaults: true,
  }));
const credentials = tlsFiles.length > 0
  ? grpc.credentials.createSsl(...tlsFiles.map((name) => fs.readFileSync(name)))
  : grpc.credentials.createInsecure();
const options = {
  'grpc.enable_retries': 0,
  'grpc.max_receive_message_length': 64 << 20,
  'grpc.keepalive_time_ms': 200,
  'grpc.keepalive_timeout_ms': pingTimeoutSeconds * 1000,
  'grpc.ssl_target_name_override': 'localhost', // Node does not accept an IP address as a TLS server name
};
const kv = new etcdserverpb.KV(endpoint, credentials, options);
const stub = (Service) => new Service(endpoint, credentials, { channelOverride: kv.getChannel() });

// The promise of a unary call. Its method cancel() cancels the call.
function call(client, method, ...parameters) {
  let started;
  const outcome = new Promise((resolve, reject) => {
    started = client[method](...parameters, (error, response) => (error ? reject(error) : resolve(response)));
  });
  return Object.assign(outcome, { cancel: () => started.cancel() });
}

async function putAndRead(name, value, client = kv) {
  const key = Buffer.from(name);
  await call(client, 'Put', { key, value });
  assert.ok((await call(client, 'Range', { key })).kvs[0].value.equals(value));
}

// Returns a function that gives the events of the next response.
async function watch(prefix) {
  const stream = stub(etcdserverpb.Watch).Watch();
  const responses = stream[Symbol.asyncIterator]();
  stream.write({ createRequest: { key: Buffer.from(`${prefix}/`), rangeEnd: Buffer.from(`${prefix}0`) } });
  assert.ok((await responses.next()).value.created);
  return async () => (await responses.next()).value.events;
}

async function expectEvent(nextEvents, type) {
  assert.deepEqual((await nextEvents()).map((event) => event.type), [type]);
}

const checks = {
  async unaryCalls() {
    await putAndRead('node/unary', Buffer.from('value'));
  },

  async gzip() {
    const compressing = { ...options, 'grpc.default_compression_algorithm': grpc.compressionAlgorithms.gzip };
    await putAndRead('node/gzip', Buffer.alloc(200_000, 'gzip'), new etcdserverpb.KV(endpoint, credentials, compressing));
  },

  async errors() {
    await assert.rejects(call(kv, 'Put', {}),
      { code: grpc.status.INVALID_ARGUMENT, details: 'etcdserver: key is not provided' });
    const path = Buffer.from('/etcdserverpb.KV/Größe').toString('latin1'); // Node sends one byte per character
    await assert.rejects(call(kv, 'makeUnaryRequest', path, Buffer.from, Buffer.from, ''),
      { code: grpc.status.UNIMPLEMENTED, details: 'unknown method Größe for service etcdserverpb.KV' });
  },

  async sizes() {
    const key = Buffer.from('node/large');
    await assert.rejects(call(kv, 'Put', { key, value: Buffer.alloc(REQUEST_LIMIT + 1) }),
      { code: grpc.status.INVALID_ARGUMENT, details: 'etcdserver: request is too large' });
    await assert.rejects(call(kv, 'Put', { key, value: Buffer.alloc(2 * REQUEST_LIMIT) }),
      { code: grpc.status.RESOURCE_EXHAUSTED, details: /larger than max/ });
    const value = crypto.randomBytes(REQUEST_LIMIT - 1024);
    await putAndRead(key, value);
    const large = await call(kv, 'Txn', { success: Array(8).fill({ requestRange: { key } }) });
    assert.deepEqual(large.responses.map((part) => part.responseRange.kvs[0].value.equals(value)), Array(8).fill(true));
  },

  async deadlineAndCancellation() {
    const locks = stub(v3lockpb.Lock);
    const request = { name: Buffer.from('node/lock') };
    await call(locks, 'Lock', request);
    const nextEvents = await watch('node/lock');
    const waiting = call(locks, 'Lock', request);
    await expectEvent(nextEvents, 'PUT');
    waiting.cancel();
    await assert.rejects(waiting, { code: grpc.status.CANCELLED });
    await expectEvent(nextEvents, 'DELETE');
    await assert.rejects(call(locks, 'Lock', request, { deadline: Date.now() + 200 }),
      { code: grpc.status.DEADLINE_EXCEEDED });
  },

  async leaseKeepAlive() {
    const leases = stub(etcdserverpb.Lease);
    const { ID } = await call(leases, 'LeaseGrant', { TTL: 600 });
    const stream = leases.LeaseKeepAlive();
    for (let i = 0; i < 3; i++) {
      stream.write({ ID });
    }
    const renewals = await stream.end().toArray();
    assert.deepEqual(renewals.map((renewal) => [renewal.ID, renewal.TTL]), Array(3).fill([ID, '600']));
  },

  async snapshot() {
    const parts = await stub(etcdserverpb.Maintenance).Snapshot({}).toArray();
    const data = Buffer.concat(parts.map((part) => part.blob));
    assert.deepEqual(crypto.createHash('sha256').update(data.subarray(0, -32)).digest(), data.subarray(-32));
  },

  async concurrentCalls() {
    const nextEvents = await watch('node/many');
    const keys = Array.from({ length: 200 }, (_, i) => `node/many/${i}`);
    const revisions = new Map(await Promise.all(
      keys.map(async (key) => [key, (await call(kv, 'Put', { key: Buffer.from(key) })).header.revision])));
    const watched = new Map();
    while (watched.size < keys.length) {
      (await nextEvents()).forEach((event) => watched.set(event.kv.key.toString(), event.kv.modRevision));
    }
    assert.deepEqual(watched, revisions);
  },

  async keepalivePings() {
    const nextEvents = await watch('node/pings');
    await timers.setTimeout(idleSeconds * 1000);
    await putAndRead('node/pings/1', Buffer.from('value'));
    await expectEvent(nextEvents, 'PUT');
  },

  async gracefulStop() {
    const nextEvents = await watch('node/stop');
    console.log('waiting for the stop');
    await assert.rejects(nextEvents(), { code: grpc.status.UNAVAILABLE });
  },
};

(async () => {
  for (const [name, check] of Object.entries(checks)) {
    console.log(name);
    await check();
  }
  console.log('all passed');
  process.exit(0);
})();
