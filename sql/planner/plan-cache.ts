import { cover } from '#cluster/coverage';
import type { Schema } from '#kit/sql/schema';
import type { Expression } from '#sql/expressions/expression';
import { BoundedCache, type CacheSpace } from '#sql/limits/bounded-cache';
import type { SqlType } from '#sql/values/sql-type';

/** A plan for more parameters is large, and is usually that of a generated list which does not come again. */
const PARAMETERS_MAX = 100;
/** A plan keeps its syntax tree in memory. Both together are up to this many times as large as the tree. */
const TREE_FACTOR = 6;
/** A plan keeps its version of the schema in memory, too. So all plans are dropped after this many versions. */
const SCHEMAS_MAX = 16;

/** What a plan was made for, besides its statement and the types of the parameters. All is compared by identity. */
export interface PlanInputs {
  readonly schema: Schema;
  readonly database: string;
  /** Another object after each change of a system variable. */
  readonly settings: object;
}

interface CachedPlan extends PlanInputs {
  readonly types: readonly SqlType[];
  readonly plan: unknown;
}

/** The memory that the plan caches of a server share. */
export class PlanSpace {
  private clearedAtVersion = 0;

  constructor(readonly space: CacheSpace) {}

  /** Call it before you cache a plan for this schema. */
  limitSchemas({ version }: Schema): void {
    if (version < this.clearedAtVersion + SCHEMAS_MAX) return;
    this.clearedAtVersion = version;
    this.space.clear();
  }
}

/**
 * The plan cache of a session, for prepared statements with parameters.
 *
 * The planner treats a parameter as a constant, so it may fold its value into the plan, as for `LIMIT ?`. The cache
 * does not predict when that happens, but observes it: a plan is cached only if no parameter was evaluated while it was
 * made. Everything else that ties a plan to one execution calls `markUncacheable`.
 */
export class PlanCache {
  private readonly plans: BoundedCache<object, CachedPlan>;
  private values: readonly Expression[] = [];
  private treeBytes = 0;
  private isUncacheable = false;

  constructor(private readonly shared: PlanSpace) {
    this.plans = new BoundedCache(shared.space);
  }

  /**
   * Sets the parameters of the running statement. Returns expressions that follow later calls, too.
   * @param treeBytes the memory of the statement's syntax tree
   */
  bind(values: readonly Expression[], treeBytes: number): readonly Expression[] {
    this.values = values;
    this.treeBytes = treeBytes;
    return values.map(({ type }, i) => ({
      type,
      evaluate: (row) => {
        this.isUncacheable = true;
        return this.values[i]!.evaluate(row);
      },
      uses: 0,
      isConstant: true,
      isParameter: true,
      subqueries: [],
    }));
  }

  /** Forgets the parameters of a statement that has ended. They can be large. */
  unbind(): void {
    this.values = [];
  }

  clear(): void {
    this.plans.clear();
  }

  /** The plan that is being made is valid only for this execution. */
  markUncacheable(): void {
    this.isUncacheable = true;
  }

  /**
   * Returns the cached plan of a statement, or else the result of `make`.
   * @param sourceBytes estimates the memory that the new plan needs for its tables, views and constants
   */
  getOrBuild<Plan>(statement: object, inputs: PlanInputs, make: () => Plan, sourceBytes: () => number): Plan {
    const { plans, values } = this;
    if (values.length === 0 || values.length > PARAMETERS_MAX) return make();
    const cached = plans.get(statement);
    if (cached !== undefined && this.isValid(cached, inputs)) {
      cover('a statement ran with a cached plan');
      return cached.plan as Plan;
    }
    if (cached !== undefined) cover('the cached plan of a statement was outdated');
    plans.delete(statement);
    this.isUncacheable = false;
    const plan = make();
    if (this.isUncacheable) return plan;
    this.shared.limitSchemas(inputs.schema);
    const types = values.map(({ type }) => type);
    plans.set(statement, { ...inputs, types, plan }, TREE_FACTOR * this.treeBytes + sourceBytes());
    return plan;
  }

  private isValid(cached: CachedPlan, { schema, database, settings }: PlanInputs): boolean {
    if (cached.schema !== schema || cached.database !== database || cached.settings !== settings) return false;
    return this.values.every(({ type }, i) => isSameType(type, cached.types[i]!));
  }
}

function isSameType(left: SqlType, right: SqlType): boolean {
  return left === right || JSON.stringify(left) === JSON.stringify(right);
}
