import { bytesOf } from '#kit/bytes';

import { parseChange } from './change-text';
import { ComparedGroup } from './compared-group';
import { Changes } from './describe-changes';

/**
 * Runs the commands of the scripts on TypeKV's Raft. `recorder/main.go` runs them on etcd's raft.
 *
 *     group 3 4 3 5! 3       new nodes 1 to 4; nodes 1 to 3 vote. Their election timeouts are 4, 3, 5 and 3 ticks.
 *                            Node 3 campaigns without pre-votes
 *     cut 12 21              messages from node 1 to node 2, and back, are lost; `double`: they arrive twice
 *     heal                   no message is lost or doubled any more
 *     tick 2 5               node 2 ticks five times, or until its election timeout elapses; a leader does not tick
 *     propose 1 x            a proposal to node 1
 *     change 1 auto:v4r3     a proposal of a membership change; see `parseChange`
 *     transfer 1 3           node 1 is asked to transfer its leadership to node 3
 *     compact 1              node 1 discards all entries that it has applied
 *     crash 1, start 1       a node loses what is not on its disk, and starts again
 *     settle                 all messages are delivered, and the leaders' time passes (`ComparedGroup.settle`)
 */
export class ScriptRun {
  readonly group: ComparedGroup;
  private readonly changes: Changes;

  /** @param setup the first command of a script, which creates the nodes, such as `group 3 4 3 5! 3` */
  constructor(setup: string) {
    const [voters, ...nodes] = setup.split(' ').slice(1);
    this.group = new ComparedGroup(Number(voters), nodes);
    this.changes = new Changes(this.group);
  }

  /** @returns the outcome, in lines */
  run(command: string): readonly string[] {
    const [name, ...words] = command.split(' ') as [string, ...string[]];
    const { group } = this;
    switch (name) {
      case 'cut':
      case 'double':
        for (const link of words) group.faults.set(link, name);
        return [];
      case 'heal':
        group.faults.clear();
        return [];
      case 'settle':
        group.settle();
        return this.changes.take();
      default:
        return [this.runOnNode(name, Number(words[0]), words[1] ?? '')].filter((refusal) => refusal !== undefined);
    }
  }

  /** @returns why the group did not accept a proposal */
  private runOnNode(name: string, id: number, word: string): string | undefined {
    const { group } = this;
    const member = group.member(id);
    if (name === 'propose') return group.propose(id, bytesOf(word));
    if (name === 'change') return group.proposeChange(id, parseChange(word));
    if (name === 'start') member.start();
    else if (name === 'crash') member.driver = undefined;
    else if (name === 'tick') group.tick(id, Number(word));
    else if (name === 'transfer') group.act(id, (node) => node.transferLeader(Number(word)));
    else if (name === 'compact') member.compact();
    else throw new Error(`unknown command '${name}'`);
    return undefined;
  }
}
