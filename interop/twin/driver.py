"""usage: driver.py python-etcd3|etcd3gw

The Python clients of the twin trial. Driver.java in dev.kvorum.interop.twin describes the commands and the replies.
"""
import os
import sys
import threading
import time
from urllib.parse import urlsplit


class Commands:
    """The calls that both libraries have in common."""

    def put(self, reply, key, size):
        self.client.put(key, 'x' * int(size))
        reply('ok')

    def get(self, reply, key):
        self.client.get(key)
        reply('ok')

    def lease(self, reply, key, ttl):
        lease = self.client.lease(int(ttl))
        self.client.put(key, '', lease=lease)
        self.keep_alive(reply, lease, int(ttl))

    def lock(self, reply, name, ttl):
        lock = self.client.lock(name, ttl=int(ttl))
        self.acquire(lock)
        self.keep_alive(reply, lock, int(ttl))

    def keep_alive(self, reply, held, ttl):
        """Neither library renews by itself."""
        reply('ok')
        while True:
            time.sleep(ttl / 3)
            try:
                if self.refresh(held) <= 0:
                    return reply('ended', 'expired')
            except Exception as error:
                reply('error', describe(error))


class PythonEtcd3(Commands):
    def __init__(self, url):
        import etcd3
        self.client = etcd3.client(url.hostname, url.port)
        # While its member is down, the library opens watch streams without a pause, and would take a whole processor.
        stub = self.client.watcher._watch_stub
        open_stream = stub.Watch
        stub.Watch = lambda *arguments, **options: time.sleep(0.1) or open_stream(*arguments, **options)

    def watch(self, reply, prefix):
        def on_response(response):
            if isinstance(response, Exception):
                return reply('ended', describe(response))
            for event in response.events:
                reply('event', event.mod_revision)
            if not response.events:
                reply('error', 'EmptyResponse')

        self.client.add_watch_prefix_callback(prefix, on_response)
        reply('ok')

    def acquire(self, lock):
        lock.acquire(timeout=None)

    def refresh(self, held):
        return held.refresh()[0].TTL


class Etcd3gw(Commands):
    def __init__(self, url):
        import etcd3gw
        self.client = etcd3gw.client(url.hostname, url.port)

    def watch(self, reply, prefix):
        events, _ = self.client.watch_prefix(prefix)
        reply('ok')
        for event in events:
            reply('event', event['kv']['mod_revision'])

    def acquire(self, lock):
        while not lock.acquire():
            self.client.watch_once(lock.key)

    def refresh(self, held):
        return held.refresh()


def describe(error):
    """The class of the error, its gRPC code if it has one, and the most exact text."""
    cause = error.__context__ or error
    if hasattr(cause, 'details'):
        return f'{type(error).__name__} {cause.code().name} {cause.details()}'
    text = getattr(error, 'detail_text', None) or error
    return f'{type(error).__name__} {text}'


def run(client, number, verb, arguments):
    def reply(outcome, text=''):
        os.write(1, ' '.join(f'{number} {outcome} {text}'.split())[:500].encode() + b'\n')

    try:
        getattr(client, verb)(reply, *arguments)
    except Exception as error:
        reply('ended', describe(error))


library, clients = {'python-etcd3': PythonEtcd3, 'etcd3gw': Etcd3gw}[sys.argv[1]], {}
for line in sys.stdin:
    number, endpoint, verb, *arguments = line.split()
    if endpoint not in clients:
        clients[endpoint] = library(urlsplit(endpoint))
    threading.Thread(target=run, args=(clients[endpoint], number, verb, arguments)).start()
os._exit(0)
