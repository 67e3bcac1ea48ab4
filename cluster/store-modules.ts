/* eslint-disable @typescript-eslint/consistent-type-imports */

/** The exports of each module that a store loads by its name. */
export interface StoreModules {
  '#cluster/changes/change-calls': typeof import('#cluster/changes/change-calls');
  '#cluster/client/region-requests': typeof import('#cluster/client/region-requests');
  '#cluster/client/transactions/garbage-collector': typeof import('#cluster/client/transactions/garbage-collector');
  '#cluster/members/membership': typeof import('#cluster/members/membership');
  '#cluster/production/admission': typeof import('#cluster/production/admission');
  '#cluster/production/assertions': typeof import('#cluster/production/assertions');
  '#cluster/production/early-messages': typeof import('#cluster/production/early-messages');
  '#cluster/production/elections/answer-pre-votes': typeof import('#cluster/production/elections/answer-pre-votes');
  '#cluster/production/elections/fast-failover': typeof import('#cluster/production/elections/fast-failover');
  '#cluster/production/elections/leader-transfers': typeof import('#cluster/production/elections/leader-transfers');
  '#cluster/production/hibernation/store': typeof import('#cluster/production/hibernation/store');
  '#cluster/production/hibernation/shared-ticker': typeof import('#cluster/production/hibernation/shared-ticker');
  '#cluster/production/logs/bounded-logs': typeof import('#cluster/production/logs/bounded-logs');
  '#cluster/production/reads/known-time': typeof import('#cluster/production/reads/known-time');
  '#cluster/production/reads/leader-lease': typeof import('#cluster/production/reads/leader-lease');
  '#cluster/production/reads/lock-runs': typeof import('#cluster/production/reads/lock-runs');
  '#cluster/production/reads/read-index': typeof import('#cluster/production/reads/read-index');
  '#cluster/production/reads/thrifty-rounds': typeof import('#cluster/production/reads/thrifty-rounds');
  '#cluster/production/regions/estimated-sizes': typeof import('#cluster/production/regions/estimated-sizes');
  '#cluster/production/regions/wait-for-split': typeof import('#cluster/production/regions/wait-for-split');
  '#cluster/production/table-engine': typeof import('#cluster/production/table-engine');
  '#cluster/production/writes/expedited-heartbeats': typeof import('#cluster/production/writes/expedited-heartbeats');
  '#cluster/production/writes/pipelined-appends': typeof import('#cluster/production/writes/pipelined-appends');
  '#cluster/production/writes/unsynced-rounds': typeof import('#cluster/production/writes/unsynced-rounds');
  '#cluster/production/writes/write-queue': typeof import('#cluster/production/writes/write-queue');
  '#cluster/scheduler-group/scheduler-group': typeof import('#cluster/scheduler-group/scheduler-group');
  '#cluster/scheduler/scheduler': typeof import('#cluster/scheduler/scheduler');
  '#cluster/scheduler/times-in-data': typeof import('#cluster/scheduler/times-in-data');
  '#cluster/store/service/kv-service': typeof import('#cluster/store/service/kv-service');
  '#cluster/store/store': typeof import('#cluster/store/store');
  '#cluster/transactions/future-guard': typeof import('#cluster/transactions/future-guard');
  '#cluster/transactions/safe-point-guard': typeof import('#cluster/transactions/safe-point-guard');
  '#cluster/transactions/transaction-service': typeof import('#cluster/transactions/transaction-service');
}
