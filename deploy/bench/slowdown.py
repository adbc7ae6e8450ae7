"""Slows one thread of a child process, by stopping it for most of each period with ptrace.

Unlike a nice value, this slows the thread by the same factor whether or not the machine is busy.
"""
import contextlib
import ctypes
import multiprocessing
import os
import re
import signal
import sys
import time

import bindery

PTRACE_CONT, PTRACE_SEIZE, PTRACE_INTERRUPT = 7, 0x4206, 0x4207
PTRACE_EVENT_STOP = 128
WAIT_FOR_THREADS = 0x40000000
RUN_SECONDS = 0.005
SECONDS_MAX = 900


def java_thread(pid, log, name):
    """Returns the id of the Java thread whose name ends so, from a thread dump that the process writes to its log."""
    offset = os.path.getsize(log)
    os.kill(pid, signal.SIGQUIT)

    def find():
        with open(log, errors="replace") as file:
            file.seek(offset)
            return re.search(rf'^"[^"]*{name}".* nid=(\w+) ', file.read(), re.MULTILINE)

    bindery.await_condition(find, f"a thread {name} in {log}")
    return int(find().group(1), 0)


def duty_cycle(thread, factor, stop):
    libc = ctypes.CDLL(None, use_errno=True)
    libc.ptrace.argtypes = [ctypes.c_long] * 4

    def ptrace(request, data=0):
        if libc.ptrace(request, thread, 0, data) == -1:
            sys.exit(f"Error: cannot trace thread {thread}: {os.strerror(ctypes.get_errno())} (expected: a living process, and root)")

    def await_stop():
        # Java uses signals of its own, and a traced thread stops for each of them.
        while True:
            _, status = os.waitpid(thread, WAIT_FOR_THREADS)
            if status >> 16 == PTRACE_EVENT_STOP:
                return
            ptrace(PTRACE_CONT, os.WSTOPSIG(status))

    ptrace(PTRACE_SEIZE)
    until = time.monotonic() + SECONDS_MAX
    while not stop.is_set() and time.monotonic() < until:
        begun = time.monotonic()
        time.sleep(RUN_SECONDS)
        ptrace(PTRACE_INTERRUPT)
        await_stop()
        time.sleep((factor - 1) * (time.monotonic() - begun))
        ptrace(PTRACE_CONT)


@contextlib.contextmanager
def slowed(thread, factor):
    """Lets the thread run for one part in `factor` of the time. The kernel releases it when the tracing process exits."""
    context = multiprocessing.get_context("spawn")
    stop = context.Event()
    tracer = context.Process(target=duty_cycle, args=(thread, factor, stop), daemon=True)
    tracer.start()
    try:
        yield
    finally:
        stop.set()
        tracer.join(30)
    if tracer.exitcode != 0:
        sys.exit(f"Error: thread {thread} was not slowed until the end")
