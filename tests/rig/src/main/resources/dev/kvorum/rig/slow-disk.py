"""usage: slow-disk.py DELAYS COMMAND...

Becomes COMMAND, under a seccomp filter that reports each fsync and fdatasync to a child process. The child lets the
call continue after a delay. The file DELAYS has two numbers of milliseconds: for the WAL, and for other files.
A filter also works for Go programs, which make their system calls without the C library.
"""
import contextlib
import ctypes
import fcntl
import os
import select
import struct
import sys
import time

SECCOMP, FSYNC, FDATASYNC = {'x86_64': (317, 74, 75), 'aarch64': (277, 82, 83)}[os.uname().machine]
# From linux/prctl.h, linux/filter.h and linux/seccomp.h
PR_SET_NO_NEW_PRIVS, SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE_RECV = 38, 1, 1 << 3, 1 << 5
LOAD_WORD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, USER_NOTIF = 0x7fff0000, 0x7fc00000
NOTIF_RECV, NOTIF_SEND, NOTIF_BYTES, CONTINUE = 0xc0502100, 0xc0182101, 80, 1


def install_filter():
    """Returns the descriptor on which the calls are reported."""
    program = [(LOAD_WORD, 0, 0, 0), (JUMP_IF_EQUAL, 1, 0, FSYNC), (JUMP_IF_EQUAL, 0, 1, FDATASYNC),
               (RETURN, 0, 0, USER_NOTIF), (RETURN, 0, 0, ALLOW)]
    code = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *instruction) for instruction in program))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    listener = libc.syscall(SECCOMP, SET_MODE_FILTER, NEW_LISTENER | WAIT_KILLABLE_RECV,
                            struct.pack('HP', len(program), ctypes.addressof(code)))
    if listener < 0:
        sys.exit('a slow disk needs seccomp of Linux 5.19: ' + os.strerror(ctypes.get_errno()))
    return listener


def delay_syncs(listener, server, delays):
    """Returns when the process with the descriptor `server` has ended."""
    waiting, pause = {}, None
    while server not in (ready := select.select([listener, server], [], [], pause if waiting else None)[0]):
        if ready:
            with contextlib.suppress(OSError):  # the call was interrupted, or its thread was killed
                call, thread, file = struct.unpack_from('QI20xQ', fcntl.ioctl(listener, NOTIF_RECV, bytes(NOTIF_BYTES)))
                waiting[call] = time.monotonic(), '/member/wal' in os.readlink(f'/proc/{thread}/fd/{file}')
        with open(delays) as numbers:
            wal, other = (int(millis) / 1000 for millis in numbers.read().split())
        pause = 0.02  # the delays can change meanwhile
        for call, (since, is_wal) in list(waiting.items()):
            if (left := since + (wal if is_wal else other) - time.monotonic()) > 0:
                pause = min(pause, left)
            else:
                del waiting[call]
                with contextlib.suppress(OSError):
                    fcntl.ioctl(listener, NOTIF_SEND, struct.pack('QqiI', call, 0, 0, CONTINUE))


listener, server = install_filter(), os.pidfd_open(os.getpid())
if os.fork() == 0:
    delay_syncs(listener, server, sys.argv[1])
else:
    os.execvp(sys.argv[2], sys.argv[2:])
