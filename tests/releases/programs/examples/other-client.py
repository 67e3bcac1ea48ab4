"""A client of a TypeKV cluster that shares no code with TypeKV: Python's gRPC, and messages that the servers describe by reflection.

Usage: other-client.py ADDRESS, the address of any store. Prints one line per step. Ends with an error if an answer is wrong.
"""

import sys
import time

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format

TIMEOUT_SECONDS = 10
CLUSTER_PREFIX = b"\xff" * 7 + b"t"

# As much of the reflection protocol as this client needs: without it, no other message is known.
REFLECTION = """
name: "reflection-client.proto" package: "reflection" syntax: "proto3"
message_type { name: "Request"
  field { name: "symbol" number: 4 type: TYPE_STRING label: LABEL_OPTIONAL }
  field { name: "list" number: 7 type: TYPE_STRING label: LABEL_OPTIONAL } }
message_type { name: "Files" field { name: "file" number: 1 type: TYPE_BYTES label: LABEL_REPEATED } }
message_type { name: "Service" field { name: "name" number: 1 type: TYPE_STRING label: LABEL_OPTIONAL } }
message_type { name: "Services" field { name: "service" number: 1 type: TYPE_MESSAGE type_name: ".reflection.Service" label: LABEL_REPEATED } }
message_type { name: "Response"
  field { name: "files" number: 4 type: TYPE_MESSAGE type_name: ".reflection.Files" label: LABEL_OPTIONAL }
  field { name: "services" number: 6 type: TYPE_MESSAGE type_name: ".reflection.Services" label: LABEL_OPTIONAL } }
"""

pool = descriptor_pool.DescriptorPool()
pool.Add(text_format.Parse(REFLECTION, descriptor_pb2.FileDescriptorProto()))


def message(name):
    """The class of a message that the pool knows."""
    descriptor = pool.FindMessageTypeByName(name)
    if hasattr(message_factory, "GetMessageClass"):
        return message_factory.GetMessageClass(descriptor)
    return message_factory.MessageFactory(pool).GetPrototype(descriptor)


class Server:
    def __init__(self, address):
        self.channel = grpc.insecure_channel(address)

    def call(self, service, method, **fields):
        """One request and its response."""
        declared = pool.FindServiceByName(service).FindMethodByName(method)
        send = self.channel.unary_unary(
            f"/{service}/{method}", lambda request: request.SerializeToString(), message(declared.output_type.full_name).FromString
        )
        return send(message(declared.input_type.full_name)(**fields), timeout=TIMEOUT_SECONDS, wait_for_ready=True)

    def reflect(self, **fields):
        send = self.channel.stream_stream(
            "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
            lambda request: request.SerializeToString(),
            message("reflection.Response").FromString,
        )
        return next(send(iter([message("reflection.Request")(**fields)]), timeout=TIMEOUT_SECONDS))

    def learn(self, service):
        """Adds the files that a service needs to the pool: first those that others import."""
        files = [descriptor_pb2.FileDescriptorProto.FromString(file) for file in self.reflect(symbol=service).files.file]
        waiting = {file.name: file for file in files}

        def add(name):
            file = waiting.pop(name, None)
            if file is not None:
                for imported in file.dependency:
                    add(imported)
                pool.Add(file)

        for file in files:
            add(file.name)


def encoded(key):
    """The key of a transaction in the order of regions: groups of 8 bytes, each followed by 255 less the number of missing bytes."""
    groups = [key[i : i + 8] for i in range(0, len(key) + 1, 8)]
    return b"".join(group.ljust(8, b"\0") + bytes([255 - 8 + len(group)]) for group in groups)


def until(check, attempt):
    """Repeats `attempt` until `check` accepts its result: leaders and regions change at any time. Such a request has the same effect again."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        try:
            result = attempt()
        except grpc.RpcError as error:
            if error.code() != grpc.StatusCode.UNAVAILABLE:
                raise
            result = error
        if not isinstance(result, grpc.RpcError) and check(result):
            return result
        assert time.monotonic() < deadline, result
        time.sleep(0.1)


class Cluster:
    """Finds the scheduler, the regions and the stores from the address of one store."""

    def __init__(self, address):
        self.servers = {}
        self.address = address
        self.members = len(self.find_scheduler().members)

    def find_scheduler(self):
        ask = lambda: self.server(self.address).call("schedulerpb.Scheduler", "GetMembers")
        found = until(lambda response: response.HasField("leader"), ask)
        self.header = {"cluster_id": found.header.cluster_id}
        self.scheduler = self.server(found.leader.client_urls[0][len("http://") :])
        return found

    def server(self, address):
        return self.servers.setdefault(address, Server(address))

    def with_scheduler(self, attempt):
        """Calls the scheduler. If it does not answer, the next attempt asks another store, which may be the scheduler now."""
        try:
            return attempt(self.scheduler)
        except grpc.RpcError:
            self.find_scheduler()
            raise

    def ask(self, method, **fields):
        response = self.with_scheduler(lambda server: server.call("schedulerpb.Scheduler", method, header=self.header, **fields))
        assert not response.header.error.type, response
        return response

    def timestamp(self):
        request, response = message("schedulerpb.TsoRequest"), message("schedulerpb.TsoResponse")

        def attempt(server):
            send = server.channel.stream_stream("/schedulerpb.Scheduler/Tso", request.SerializeToString, response.FromString)
            return next(send(iter([request(header=self.header, count=1)]), timeout=TIMEOUT_SECONDS))

        found = until(lambda answer: answer.HasField("timestamp"), lambda: self.with_scheduler(attempt)).timestamp
        return found.physical << 18 | found.logical

    def region(self, key):
        """The region of a key, as the context of requests to it, and as it is."""
        # A new scheduler learns the regions from their leaders.
        found = until(lambda response: response.HasField("region"), lambda: self.ask("GetRegion", region_key=key))
        return {"region_id": found.region.id, "region_epoch": found.region.region_epoch, "peer": found.leader}, found.region

    def send_to(self, context, method, **fields):
        """One request to the peer that the context names."""
        # A store can lead a region before it has registered.
        found = until(lambda response: response.HasField("store"), lambda: self.ask("GetStore", store_id=context["peer"].store_id))
        return self.server(found.store.address).call("tinykvpb.TinyKv", method, context=context, **fields)

    def send(self, method, key, /, **fields):
        """Sends a request to the leader of the region of `key`, until the region accepts it."""
        attempt = lambda: self.send_to(self.region(key)[0], method, **fields)
        return until(lambda response: not response.HasField("region_error"), attempt)


def raw_requests(cluster):
    assert cluster.send("RawPut", b"a", key=b"a", value=b"1").error == ""
    assert cluster.send("RawGet", b"a", key=b"a").value == b"1"
    assert [pair.key for pair in cluster.send("RawScan", b"a", start_key=b"a", limit=9).kvs] == [b"a"]
    assert cluster.send("RawDelete", b"a", key=b"a").error == ""
    assert cluster.send("RawGet", b"a", key=b"a").not_found


def transaction(cluster):
    keys = [CLUSTER_PREFIX + name for name in (b"python", b"transaction")]
    start = cluster.timestamp()
    for key in keys:
        mutation = {"op": 0, "key": key, "value": b"from Python"}
        fields = {"primary_lock": keys[0], "start_version": start, "lock_ttl": 3000}
        assert not cluster.send("KvPrewrite", encoded(key), mutations=[mutation], **fields).errors
    locked = cluster.send("KvGet", encoded(keys[1]), key=keys[1], version=cluster.timestamp())
    assert locked.error.locked.primary_lock == keys[0], locked
    commit = cluster.timestamp()
    assert commit > start
    for key in keys:
        committed = cluster.send("KvCommit", encoded(key), start_version=start, commit_version=commit, keys=[key])
        assert not committed.HasField("error"), committed
    assert cluster.send("KvGet", encoded(keys[1]), key=keys[1], version=cluster.timestamp()).value == b"from Python"
    assert cluster.send("KvGet", encoded(keys[1]), key=keys[1], version=start).not_found


def region_errors(cluster):
    """Fills a region until it splits. Then sends requests that are wrong in every way in which a client can be wrong."""
    before, region = cluster.region(b"k")
    deadline = time.monotonic() + 4 * TIMEOUT_SECONDS
    written = 0
    while cluster.region(b"k")[1].region_epoch.version == region.region_epoch.version:
        assert time.monotonic() < deadline, "the region does not split"
        for _ in range(20):
            key = b"k%06d" % written
            assert cluster.send("RawPut", key, key=key, value=b"v" * 4000).error == ""
            written += 1

    def refusal(change, **fields):
        context, region = cluster.region(b"k")
        return cluster.send_to({**context, **change(context)}, "RawGet", **{"key": b"k", **fields}).region_error

    outdated = until(lambda error: error.HasField("epoch_not_match"), lambda: refusal(lambda _: {"region_epoch": before["region_epoch"]}))
    assert outdated.epoch_not_match.current_regions[0].region_epoch.version > region.region_epoch.version
    until(lambda error: error.HasField("key_not_in_region"), lambda: refusal(lambda _: {}, key=CLUSTER_PREFIX))
    peer = message("metapb.Peer")
    another = lambda context: {"peer": peer(id=context["peer"].id + 1, store_id=context["peer"].store_id)}
    until(lambda error: "for peer" in error.message, lambda: refusal(another))


def main(address):
    server = Server(address)
    services = [service.name for service in server.reflect(list="*").services.service]
    for service in ("tinykvpb.TinyKv", "schedulerpb.Scheduler", "grpc.health.v1.Health"):
        assert service in services, services
        server.learn(service)
    assert server.call("grpc.health.v1.Health", "Check").status == 1
    print("reflection and health")
    cluster = Cluster(address)
    print(f"{cluster.members} members")
    for step in (raw_requests, transaction, region_errors):
        step(cluster)
        print(step.__name__.replace("_", " "))


main(sys.argv[1])
