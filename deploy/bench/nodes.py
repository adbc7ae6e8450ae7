"""Reads the CPU time, memory and disk writes of processes from /proc."""
import os
import time

CALM_SECONDS_MAX = 120


def processor_seconds(pids):
    """User and system time of processes together."""
    total = 0
    for pid in pids:
        with open(f"/proc/{pid}/stat") as file:
            fields = file.read().rsplit(")", 1)[1].split()
        total += (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    return total


def proc_number(pid, file_name, field):
    with open(f"/proc/{pid}/{file_name}") as file:
        return next(int(line.split()[1]) for line in file if line.startswith(field + ":"))


def peak_mib(pid):
    """Returns the highest resident memory of a process so far."""
    return proc_number(pid, "status", "VmHWM") >> 10


def written_bytes(pid):
    """Returns the bytes that a process has written to files so far, in whole pages."""
    return proc_number(pid, "io", "write_bytes")


def await_calm(*pids):
    """Waits until processes have done with what they were given: they take less than a tenth of a processor, or two minutes have passed."""
    until = time.monotonic() + CALM_SECONDS_MAX
    while time.monotonic() < until:
        before = processor_seconds(pids)
        time.sleep(2)
        if processor_seconds(pids) - before < 0.2:
            return
