/**
 * The commands that a region replicates: the data of Raft entries. Their fields, with comments, are in
 * `gen/raft_cmdpb`.
 */
export {
  AdminCmdType,
  AdminRequest,
  AdminResponse,
  ChangePeerRequest,
  ChangePeerResponse,
  ChangePeerV2Request,
  ChangePeerV2Response,
  CmdType,
  CompactLogRequest,
  CompactLogResponse,
  DeleteRequest,
  DeleteResponse,
  GetRequest,
  GetResponse,
  PutRequest,
  PutResponse,
  RaftCmdRequest,
  RaftCmdResponse,
  RaftRequestHeader,
  RaftResponseHeader,
  Request,
  Response,
  SnapRequest,
  SnapResponse,
  SplitRequest,
  SplitResponse,
  TransferLeaderRequest,
  TransferLeaderResponse,
} from './gen/raft_cmdpb';
