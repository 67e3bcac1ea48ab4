/** Reads the keys about late work: the budget of the term, and `late` of an assignment. */
import type { LateBudget, LatePolicy, NamedStudent } from './course';
import type { Setting } from './setting';

export const NO_LATE_WORK: LatePolicy = { freeDays: 0, penaltyPercent: 0, lastDay: 0 };

/** @param students the students who have a budget of their own, each with that setting */
export function budgetOf(
  setting: Setting | undefined,
  students: readonly (NamedStudent & { readonly budget: Setting })[],
): LateBudget | undefined {
  if (setting === undefined) return students[0]?.budget.refuse('this needs late-budget at the top level.');
  const unit = /hours?$/.test(setting.text()) ? 'hour' : 'day';
  const own = students.map(({ id, place, budget }) => ({ id, place, amount: amountOf(budget, unit) }));
  return { unit, amount: amountOf(setting, unit), students: own };
}

function amountOf(setting: Setting, unit: LateBudget['unit']): number {
  const isInHours = /hours?$/.test(setting.text());
  if (isInHours && unit === 'day') setting.refuse('the late budget of the course counts days. Write whole days.');
  const amount = setting.number(/^(\d{1,4}) ?(?:day|hour)s?$/, "'5 days' or '72 hours'");
  return unit === 'hour' && !isInHours ? amount * 24 : amount;
}

export function lateOf(setting: Setting, budget: LateBudget | undefined): LatePolicy {
  const fields = setting.fields(['grace', 'free-days', 'max-budget', 'penalty', 'max-penalty', 'last-day']);
  const graceMinutes = fields.grace && minutesOf(fields.grace);
  if (graceMinutes !== undefined && Object.keys(fields).length === 1) return { ...NO_LATE_WORK, graceMinutes };
  const days = (field?: Setting): number | undefined => field?.number(/^(\d{1,3})$/, 'a whole number of days');
  const percent = (field?: Setting): number | undefined =>
    field?.number(/^(100|\d\d?(?:\.\d+)?) ?%$/, 'a percentage from 0% to 100%');
  const freeDays = days(fields['free-days']) ?? 0;
  const lastDay = days(fields['last-day']) ?? setting.refuse("last-day is missing. Add a line such as 'last-day: 3'.");
  const penaltyPercent = percent(fields.penalty);
  if (freeDays > lastDay) fields['free-days']!.refuse(`this is more than last-day, which is ${lastDay}.`);
  if (budget === undefined) fields['max-budget']?.refuse('this has no effect without late-budget at the top level.');
  if (freeDays === lastDay) {
    const larger = 'Make last-day larger than free-days.';
    (fields.penalty ?? fields['max-penalty'])?.refuse(`no day has this penalty. ${larger}`);
    fields['max-budget']?.refuse(`no day needs the budget. ${larger}`);
    return { freeDays, penaltyPercent: 0, lastDay, graceMinutes };
  }
  if (penaltyPercent === undefined) {
    const strict = budget === undefined ? '' : ", or 'penalty: 100%' to accept no work beyond the budget";
    return setting.refuse(`penalty is missing. Add a line such as 'penalty: 10%'${strict}.`);
  }
  const penaltyPercentMax = percent(fields['max-penalty']);
  const policy = { freeDays, penaltyPercent, penaltyPercentMax, lastDay, graceMinutes };
  if (budget === undefined) return policy;
  const { unit } = budget;
  const max = fields['max-budget'] && amountOf(fields['max-budget'], unit);
  return max === 0 ? policy : { ...policy, budget: { unit, max } };
}

function minutesOf(setting: Setting): number {
  const amount = setting.number(/^(\d{1,3}) ?(?:minute|hour)s?$/, "'15 minutes' or '1 hour'");
  return setting.text().includes('hour') ? amount * 60 : amount;
}
