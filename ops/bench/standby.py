#!/usr/bin/env python3
"""A standby cluster that is fed through a real S3 server (SeaweedFS), by the commands of ops/docs/mirror.md.

  large      A tiered mirror with a memory.max of 512 MB feeds a tiered standby. The values are 64 KiB of random
             bytes: half are in the archive's base, and half in its log. Prints the peak of the mirror's used_memory,
             and compares the standby with its source.
  failover   BullMQ runs on a cluster of three nodes, which is killed together with its archiver. The bucket and the
             standby are behind a proxy that adds 70 ms to each round trip. Prints the time from the kill to the first
             write on the standby, and the age of the last write that it has. The old cluster then becomes the standby,
             and two planned switches follow, each with a comparison.

Every Pontoon process has a memory control group of its own. Needs Linux, root, curl, Node.js, and .ci/install --long.
"""

import argparse
import asyncio
import contextlib
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
SERVERS = pathlib.Path(os.environ.get("PONTOON_TEST_SERVERS", pathlib.Path.home() / ".cache/pontoon/servers"))
MB = 1 << 20
VALUE_BYTES = 64 << 10
ROUND_TRIP = 0.070
USER = "on >pw ~* +@read +@write +@connection +info +time +cluster|info +function|list +config|get +config|set +ft.config"
JOBS = """
import {Queue, Worker} from 'bullmq';
const connection = {host: '127.0.0.1', port: +process.argv[1]}, queue = new Queue('jobs', {connection});
const add = () => queue.add('job', {text: 'x'.repeat(100)}, {removeOnComplete: 1000});
const worker = new Worker('jobs', async () => {}, {connection, concurrency: 20});
worker.on('completed', add).once('completed', () => console.log('running'));
process.on('SIGTERM', () => worker.close().then(() => process.exit()));
for (let i = 0; i < 20; i++) add();
"""


def call(port, *words):
    """Sends one command, and returns its reply as text."""
    words = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    with socket.create_connection(("127.0.0.1", port), 120) as server, server.makefile("rb") as replies:
        server.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
        line = replies.readline().decode().strip()
        return replies.read(int(line[1:])).decode() if re.fullmatch(r"\$\d+", line) else line[1:]


def info(port, section):
    with contextlib.suppress(OSError):
        return dict(line.split(":", 1) for line in call(port, "INFO", section).splitlines() if ":" in line)
    return {}


def delay(port, target):
    """Forwards a port, half a round trip late in each direction. A new connection takes a round trip more."""

    async def carry(reader, writer):
        loop = asyncio.get_running_loop()
        with contextlib.suppress(OSError):
            while data := await reader.read(MB):
                loop.call_later(ROUND_TRIP / 2, writer.write, data)
        loop.call_later(ROUND_TRIP / 2, writer.close)

    async def accept(reader, writer):
        await asyncio.sleep(ROUND_TRIP)
        with contextlib.suppress(OSError):
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", target)
            await asyncio.gather(carry(reader, far_writer), carry(far_reader, writer))
        await asyncio.sleep(ROUND_TRIP)
        writer.close()

    async def serve():
        await (await asyncio.start_server(accept, "127.0.0.1", port)).serve_forever()

    threading.Thread(target=lambda: asyncio.run(serve()), daemon=True).start()


class Rig(contextlib.ExitStack):
    """The processes of one run, and their files."""

    def __init__(self, options):
        super().__init__()
        self.launcher = options.build / "ops/pontoon"
        self.first, self.second, self.mirror, self.s3, self.far_s3 = range(options.port, options.port + 100, 20)
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.began = time.time()

    def say(self, text):
        print(f"{time.time() - self.began:5.0f} s  {text}", flush=True)

    def control_group(self, megabytes):
        """Creates a group of version 1 or 2, and returns the file through which a process joins it."""
        own = dict(line.split(":")[1:] for line in pathlib.Path("/proc/self/cgroup").read_text().split())
        is_v1 = "memory" in own
        group = pathlib.Path(tempfile.mkdtemp(dir="/sys/fs/cgroup" + ("/memory" + own["memory"] if is_v1 else "")))
        self.callback(group.rmdir)
        (group / ("memory.limit_in_bytes" if is_v1 else "memory.max")).write_text(str(megabytes * MB))
        return group / "cgroup.procs"

    def start(self, name, words, environment=None, cwd=None):
        log = self.directory / f"{name}.log"
        with log.open("w") as output:
            process = subprocess.Popen(list(map(str, words)), stdout=output, stderr=output, env=environment, cwd=cwd)
        self.callback(kill, process)
        process.log = log.read_text
        return process

    def pontoon(self, name, *words, megabytes=1024, s3=None):
        environment = dict(os.environ, AWS_ACCESS_KEY_ID="bench", AWS_SECRET_ACCESS_KEY="secret", AWS_REGION="us-east-1")
        environment |= {"PONTOON_ARCHIVE_ENDPOINT": f"http://127.0.0.1:{s3 or self.s3}", "TMPDIR": str(self.directory)}
        environment |= {"PONTOON_PASSWORD": "pw"} if "--user=standby" in words else {}
        join = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', self.control_group(megabytes)]
        return self.start(name, [*join, self.launcher, *words], environment, self.directory)

    def tool(self, *words):
        process = self.pontoon("tool", *words)
        if process.wait():
            sys.exit(process.log())
        return process.log().strip().splitlines()[-1]

    def start_store(self):
        home = self.directory / "s3"
        home.mkdir()
        parts = ["s3", "master", "volume", "filer"]
        ports = [f"-{p}.port{kind}={self.s3 + 2 * i + j}" for i, p in enumerate(parts) for j, kind in enumerate(["", ".grpc"])]
        flags = "-ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=1024"
        flags += " -volume.max=64 -s3 -s3.ip.bind=127.0.0.1 -s3.port.iceberg=0"
        command = [SERVERS / "seaweedfs-4.18/bin/weed", "-logtostderr", "server", f"-dir={home}", *flags.split(), *ports]
        store = self.start("s3", command, {"HOME": str(home), "AWS_ACCESS_KEY_ID": "bench", "AWS_SECRET_ACCESS_KEY": "secret"})
        put = "curl -sfo /dev/null --noproxy * -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u bench:secret".split()
        for path in "bench", "bench/up", "bench/up":
            url = f"http://127.0.0.1:{self.s3}/{path}"
            until(store, lambda url=url: subprocess.run([*put, url], check=False).returncode == 0)
        (self.directory / "key").write_text("bench " + os.urandom(32).hex())

    def cluster(self, port, *flags):
        cluster = self.pontoon(port, "dev", f"--port={port}", "--client-port=0", f"--data={port}", *flags, megabytes=2048)
        until(cluster, lambda: "ready: " in cluster.log())
        return cluster

    def archive(self, source, prefix, s3=None):
        words = ["archive", "run", f"s3://bench/{prefix}", "--archive.key-file=key", f"--server=127.0.0.1:{source}"]
        archiver = self.pontoon("archiver", *words, s3=s3)
        until(archiver, lambda: "stored the base" in archiver.log())
        return archiver

    def start_mirror(self, prefix, *flags):
        words = ["mirror", f"s3://bench/{prefix}", "--archive.key-file=key", f"--port={self.mirror}", f"--data-dir={prefix}"]
        mirror = self.pontoon("mirror", *words, *flags)
        until(mirror, lambda: info(self.mirror, "mirror").get("mirror_ready") == "1")
        return mirror

    def feed(self, standby, *flags):
        call(standby, "ACL", "SETUSER", "standby", *USER.split())
        words = ["import", f"--from=127.0.0.1:{self.mirror}", f"--server=127.0.0.1:{standby}", "--user=standby"]
        feed = self.pontoon("import", *words, "--flush", "--skip-compare", "--read-only", "--temp-dir=.", *flags)
        until(feed, lambda: "--accept-source" in feed.log() or info(standby, "standby").get("standby_state") == "following")
        token = re.search(r"--accept-source (\w+)", feed.log())
        return self.feed(standby, f"--accept-source={token[1]}") if token else feed

    def promote(self, standby, *flags):
        return self.tool("promote", f"--from=127.0.0.1:{self.mirror}", f"--server=127.0.0.1:{standby}", *flags)

    def compare(self, source, standby):
        self.say(self.tool("import", f"--from=127.0.0.1:{source}", f"--server=127.0.0.1:{standby}", "--compare-only"))


def kill(*processes):
    for process in processes:
        process.kill()
    for process in processes:
        process.wait()


def until(process, condition):
    while True:
        has_ended = process.poll() is not None
        if condition():
            return
        if has_ended:
            sys.exit(f"exit code {process.returncode}:\n{process.log()[-3000:]}")
        time.sleep(0.2)


def large(rig, options):
    limits = ["memory.max=512mb", f"tiering.data-max={options.megabytes * 6 // 5}mb"]
    flags = ["--nodes=1", "--shards=2", *(f"--set={limit}" for limit in limits)]
    keys = options.megabytes * MB // VALUE_BYTES
    used = [0]

    def fill(numbers):
        for number in numbers[::16]:
            pairs = [word for i in range(16) for word in (f"{{{number}}}{i}", os.urandom(VALUE_BYTES))]
            until(source, lambda pairs=pairs: call(rig.first, "MSET", *pairs) == "OK")

    def sample():
        while True:
            used.append(int(info(rig.mirror, "memory").get("used_memory", 0)))
            time.sleep(0.1)

    source = rig.cluster(rig.first, *flags)
    fill(range(keys // 2))
    rig.archive(rig.first, "large")
    rig.say("the base is stored")
    threading.Thread(target=sample, daemon=True).start()
    mirror = rig.start_mirror("large", *(f"--{limit}" for limit in limits))
    rig.say("the mirror has loaded it")
    fill(range(keys // 2, keys))
    until(mirror, lambda: info(rig.mirror, "mirror").get("mirror_keys") == str(keys))
    rig.say(f"the mirror has {keys} keys; its store was at most {max(used) / (512 * MB):.3f} of memory.max")
    rig.cluster(rig.second, *flags)
    rig.feed(rig.second)
    rig.say(f"the standby follows; the mirror's store was at most {max(used) / (512 * MB):.3f} of memory.max")
    rig.compare(rig.first, rig.second)


def failover(rig, options):
    delay(rig.far_s3, rig.s3)
    source, standby = rig.first, rig.second
    cluster = rig.cluster(source, "--nodes=3")
    rig.cluster(standby, "--nodes=3")
    for turn in range(3):
        archiver = rig.archive(source, f"turn{turn}", rig.far_s3)
        mirror = rig.start_mirror(f"turn{turn}")
        feed = rig.feed(standby)
        jobs = rig.start("jobs", ["node", "--input-type=module", "-e", JOBS, source], cwd=ROOT / "tests/apps")
        until(jobs, lambda jobs=jobs: "running" in jobs.log())
        first_job, began = int(call(source, "GET", "bull:jobs:id")), time.time()
        while time.time() < began + options.seconds:
            call(source, "SET", "clock", time.time())
            time.sleep(0.02)
        rate = (int(call(source, "GET", "bull:jobs:id")) - first_job) / options.seconds
        if turn == 0:
            killed = time.time()
            kill(cluster, archiver, jobs)
            rig.promote(standby)
            if call(standby, "SET", "first", 1) != "OK":
                sys.exit("the promoted cluster refuses writes")
            lacking = killed - float(call(standby, "GET", "clock"))
            rig.say(f"at {rate:.0f} jobs/s: promoted {time.time() - killed:.1f} s after the kill, lacking {lacking:.1f} s")
            call(standby, "DEL", "first")
            rig.compare(rig.mirror, standby)
            rig.cluster(source, "--nodes=3")
        else:
            jobs.terminate()
            jobs.wait()
            rig.say(rig.promote(standby, f"--cluster=127.0.0.1:{source}"))
            rig.tool("archive", "stop", f"--server=127.0.0.1:{source}")
            rig.compare(source, standby)
        feed.wait()
        kill(mirror, archiver)
        source, standby = standby, source


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("workload", choices=["large", "failover"])
    parser.add_argument("--megabytes", type=int, default=5120, help="the data of large, which needs ten times as much disk")
    parser.add_argument("--seconds", type=int, default=30, help="how long BullMQ runs before each switch")
    parser.add_argument("--port", type=int, default=22000, help="the first of 100 ports")
    parser.add_argument("--build", type=pathlib.Path, default=ROOT, help="a built checkout")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with Rig(options) as rig:
        rig.start_store()
        {"large": large, "failover": failover}[options.workload](rig, options)


main()
