/**
 * The drawings of the first page: the map of the system as each lab leaves it, and sketches of two tools. They show a
 * design, not a run. `assets/first-page.css` colours them.
 */

function box(x: number, y: number, width: number, height: number, text = '', kind = '', radius = 5): string {
  const label = text === '' ? '' : `<text x="${x + width / 2}" y="${y + height / 2 + 4}">${text}</text>`;
  return `<g class="${kind}"><rect x="${x}" y="${y}" width="${width}" height="${height}" rx="${radius}"/>${label}</g>`;
}

function line(path: string, kind = ''): string {
  return `<path class="link ${kind}" d="${path}"/>`;
}

function drawing(width: number, height: number, label: string, shapes: readonly string[]): string {
  return `<svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${label}">${shapes.join('')}</svg>`;
}

// The map has four places for stores, numbered from 0. What a lab adds is `added`, or `added solid`.

const left = (place: number): number => 16 + 64 * place;
const middle = (place: number): number => left(place) + 28;

/** The lab that adds the store of each place. */
const LAB_OF_STORE = [1, 2, 2, 3];

/** Each region's keys, and the places of its replicas. */
const REGIONS = [
  { keys: 'a–h', places: [0, 1, 2] },
  { keys: 'h–p', places: [1, 2, 3] },
  { keys: 'p–z', places: [0, 2, 3] },
];

function store(place: number, lab: number): string {
  const since = LAB_OF_STORE[place]!;
  if (lab < since) return box(left(place), 76, 56, 128, '', 'later', 8);
  const x = left(place) + 9;
  return `<g class="${lab === since ? 'added' : ''}">${box(left(place), 76, 56, 128, '', '', 8)}\
<path d="M${x} 174c0-7 38-7 38 0v19c0 7-38 7-38 0z"/>${line(`M${x} 174c0 7 38 7 38 0`)}\
<text x="${middle(place)}" y="193">disk</text></g>`;
}

function inStore(place: number, y: number, height: number, text: string, kind = 'added solid'): string {
  return box(left(place) + 6, y, 44, height, text, kind);
}

function regions(isNew: boolean): string[] {
  return REGIONS.flatMap(({ keys, places }, row) => [
    line(`M${middle(places[0]!)} ${95 + 28 * row}H${middle(places.at(-1)!)}`, isNew ? 'added' : ''),
    ...places.map((place) => inStore(place, 84 + 28 * row, 22, keys, isNew ? 'added solid' : '')),
  ]);
}

function lock(place: number, y: number): string {
  const x = middle(place);
  return `${inStore(place, y, 22, '')}<path class="padlock" d="M${x - 4.5} ${y + 11}h9v6h-9z"/>\
<path class="padlock shackle" d="M${x - 3} ${y + 10}v-3a3 3 0 0 1 6 0v3"/>`;
}

const client = (kind = ''): string => line('M44 46V76', kind) + box(16, 18, 56, 28, 'client', kind, 14);
const scheduler = (kind = ''): string => line('M252 46V76', kind) + box(184, 18, 80, 28, 'scheduler', kind, 8);

function map(lab: number, label: string, shapes: readonly string[]): string {
  return drawing(280, 220, label, [...LAB_OF_STORE.map((_, place) => store(place, lab)), ...shapes]);
}

const NO_ANSWER = 'does not answer';

/** A store's card on the status page, and its row in the picture of two regions. */
function storeStatus(number: number, roles: readonly string[]): string {
  const isDown = roles[0] === NO_ANSWER;
  const look = isDown
    ? { card: 'down', badge: 'down', badgeKind: 'lost', action: 'Restart' }
    : { card: '', badge: 'up', badgeKind: 'safe', action: 'Kill' };
  const x = 20 + 176 * (number - 1);
  const card = [
    box(x, 20, 168, 92, '', look.card, 10),
    `<text class="name" x="${x + 14}" y="46">Store ${number}</text>`,
    box(x + 106, 31, 48, 21, look.badge, look.badgeKind, 10),
    box(x + 14, 68, 140, 30, look.action, 'action', 7),
  ];

  const y = 104 + 27 * number;
  const name = `<text class="name small" x="20" y="${y + 15}">Store ${number}</text>`;
  const replicas = roles.map((role, i) => box(88 + 228 * i, y, 224, 22, role, role === NO_ANSWER ? 'down' : role));
  return [...card, name, ...replicas].join('');
}

/** A store's lane in the debugger: its role so far, and an event that can happen to it next. */
function lane(number: number, role: string, next: string, isChosen = false): string {
  const y = 62 * number - 22;
  return `<text class="name small" x="20" y="${y + 16}">Store ${number}</text>\
${box(88, y, 232, 24, role, role)}${box(344, y - 3, 196, 30, next, isChosen ? 'added solid' : '', 7)}`;
}

export const ILLUSTRATIONS: Readonly<Record<string, string>> = {
  lab1: map(1, 'One store with a disk.', [client('added'), inStore(0, 84, 78, 'keys')]),
  lab2: map(2, 'Three stores share one log.', [
    client(),
    line('M44 96H172', 'added'),
    ...[0, 1, 2].map((place) => inStore(place, 84, 24, 'log')),
    ...[0, 1, 2].map((place) => inStore(place, 114, 48, 'keys', place === 0 ? '' : 'added solid')),
  ]),
  lab3: map(3, 'A scheduler spreads three ranges of keys over four stores.', [
    client(),
    scheduler('added solid'),
    ...regions(true),
  ]),
  lab4: map(4, 'A transaction locks keys in two regions.', [
    scheduler(),
    ...regions(false),
    line('M44 46V84M108 46v7q0 8 8 8h112q8 0 8 8v43', 'added'),
    box(16, 18, 120, 28, 'transaction', 'added solid', 14),
    lock(0, 84),
    lock(3, 112),
  ]),
  'status-page': drawing(560, 226, 'A sketch of the status page: store 2 is down, and the other two lead.', [
    storeStatus(1, ['leader', 'follower']),
    storeStatus(2, [NO_ANSWER, NO_ANSWER]),
    storeStatus(3, ['follower', 'leader']),
  ]),
  debugger: drawing(560, 226, 'A sketch of the debugger: three stores, and what can happen to each next.', [
    line('M110 64l22 38m-8-5l8 5v-9M150 102l22-38m-8 5l8-5v9M262 64l34 100m-7-6l7 6 2-9', 'added'),
    lane(1, 'leader', 'it crashes', true),
    lane(2, 'follower', 'its timer expires'),
    lane(3, 'follower', 'an append arrives'),
    line('M332 14V212', 'added'),
    '<text x="204" y="24">the past</text><text x="442" y="24">you choose what is next</text>',
  ]),
};
