import { byId, element } from '#browser/report/element';
import type { PageState } from '#operations/cluster/status-page/page-state';
import type { RegionStatus } from '#server/supervisor/cluster-status';
import { quantity } from '#kit/quantity';

import { type ItemView, KeyedList, setText } from './keyed-list';
import { describeRegion, keyRange, rangeEnds } from './region-details';

type Role = 'absent' | 'lost' | 'leader' | 'pending' | 'learner' | 'follower';

const NO_REGIONS = 'The regions are unknown, because no store has reported any.';

/** The key space from left to right: a column for each region, a row for each store. */
export class RegionMap {
  private readonly list: KeyedList<RegionStatus>;
  private readonly parent = byId('regions');
  private stores: readonly number[] = [];
  private silent: ReadonlySet<number> = new Set();
  private regions: readonly RegionStatus[] = [];
  private selected: number | undefined;

  constructor() {
    this.list = new KeyedList(
      this.parent,
      ({ id }) => id,
      ({ id }) => this.column(id),
    );
    this.parent.addEventListener('keydown', (event) => this.move(event));
  }

  show({ cluster, processes }: PageState): void {
    const present = cluster.stores.filter(({ state }) => state !== 'tombstone');
    this.stores = present.map(({ id }) => id);
    this.silent = new Set(
      present.filter(({ id, process }) => process === null || processes[id]?.answers !== true).map(({ id }) => id),
    );
    this.regions = cluster.regions;
    if (!this.regions.some(({ id }) => id === this.selected)) this.selected = this.regions[0]?.id;
    const names = ['Region', 'From key', 'To key', ...this.stores.map((id) => `Store ${id}`)];
    if (byId('rows').children.length !== names.length || byId('rows').textContent !== names.join(''))
      byId('rows').replaceChildren(...names.map((name) => element('div', {}, name)));
    this.showRegions();
  }

  private showRegions(): void {
    this.list.show(this.regions);
    const region = this.regions.find(({ id }) => id === this.selected);
    byId('region').replaceChildren(...(region === undefined ? [NO_REGIONS] : describeRegion(region, this.silent)));
  }

  private column(regionId: number): ItemView<RegionStatus> {
    const label = element('span');
    const range = element('div', {}, label);
    const ends = [0, 1].map(() => element('span'));
    const keys = ends.map((end) => element('div', { class: 'key' }, end));
    const cells = element('div');
    // The title is the button's name, because the labels make no sense without the picture.
    const picture = element('div', { 'aria-hidden': 'true' }, range, ...keys, cells);
    const node = element('button', { type: 'button', class: 'region' }, picture);
    node.addEventListener('click', () => this.select(regionId));
    return {
      node,
      show: (region) => {
        const isSelected = region.id === this.selected;
        const leader = region.leader === null ? 'no leader' : `leader store ${region.leader}`;
        node.setAttribute('aria-pressed', String(isSelected));
        node.title = `Region ${region.id}, ${leader}, keys ${keyRange(region)}`;
        node.tabIndex = isSelected ? 0 : -1;
        range.className = region.leader === null && !region.isElecting ? 'range none' : 'range';
        setText(label, String(region.id));
        rangeEnds(region).forEach((key, i) => setText(ends[i]!, key));
        this.showCells(cells, region);
      },
    };
  }

  private showCells(parent: HTMLElement, region: RegionStatus): void {
    while (parent.children.length > this.stores.length) parent.lastElementChild!.remove();
    while (parent.children.length < this.stores.length) parent.append(element('div', {}, element('span')));
    this.stores.forEach((storeId, i) => {
      const cell = parent.children[i]!;
      const entries = region.lag.find((lag) => lag.storeId === storeId)?.entries ?? 0;
      const role = this.roleOf(region, storeId);
      cell.className = `cell ${role}`;
      setText(cell.firstElementChild!, cellText(role, entries));
    });
  }

  private roleOf({ stores, leader, pending, unheard = [], learners }: RegionStatus, storeId: number): Role {
    if (!stores.includes(storeId)) return 'absent';
    if (this.silent.has(storeId)) return 'lost';
    if (leader === storeId) return 'leader';
    if (pending.includes(storeId) && !unheard.includes(storeId)) return 'pending';
    return learners.includes(storeId) ? 'learner' : 'follower';
  }

  private select(regionId: number): void {
    this.selected = regionId;
    this.showRegions();
  }

  private move(event: KeyboardEvent): void {
    const at = this.regions.findIndex(({ id }) => id === this.selected);
    const last = this.regions.length - 1;
    const targets: Readonly<Record<string, number>> = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: last };
    const target = targets[event.key];
    if (target === undefined || last < 0) return;
    event.preventDefault();
    const next = Math.min(last, Math.max(0, target));
    this.select(this.regions[next]!.id);
    (this.parent.children[next] as HTMLElement).focus();
  }
}

/** The label of a replica's bar. @param entries the number of log entries by which it lags behind its leader */
function cellText(role: Role, entries: number): string {
  if (role === 'absent') return '';
  if (role === 'lost') return 'does not answer';
  if (role === 'pending') return 'receives its data';
  return entries > 0 ? `${quantity(entries, 'entry', 'entries')} behind` : role;
}
