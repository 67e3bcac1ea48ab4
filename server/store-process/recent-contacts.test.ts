import { RecentContacts } from './recent-contacts';

let nowMs = 0;

test('a store counts as heard for a few seconds, and so does a snapshot', () => {
  const contacts = new RecentContacts(() => nowMs);
  expect(contacts.inspect()).toEqual({ heard: [], receivesSnapshot: false });
  contacts.hear(2);
  contacts.hearSnapshot();
  nowMs += 3_000;
  expect(contacts.inspect()).toEqual({ heard: [2], receivesSnapshot: true });
  nowMs += 30_000;
  expect(contacts.inspect()).toEqual({ heard: [], receivesSnapshot: false });
});

test('a store whose connection has ended is not heard, even if its last messages arrive late', () => {
  const contacts = new RecentContacts(() => nowMs);
  contacts.hear(2);
  contacts.disconnected(2, true);
  nowMs += 10;
  contacts.hear(2);
  expect(contacts.inspect().heard).toEqual([]);
});

test('a store that sends messages is heard, although each attempt to connect to it fails', () => {
  const contacts = new RecentContacts(() => nowMs);
  contacts.disconnected(2, true);
  for (let attempt = 0; attempt < 20; attempt++) {
    nowMs += 3_000;
    contacts.hear(2);
    contacts.disconnected(2, false);
    expect(contacts.inspect().heard).toEqual([2]);
  }
});

test('a store that stops soon after it was reached is not heard, although earlier attempts had failed', () => {
  const contacts = new RecentContacts(() => nowMs);
  contacts.disconnected(2, false);
  nowMs += 3_000;
  contacts.hear(2);
  contacts.disconnected(2, true);
  expect(contacts.inspect().heard).toEqual([]);
});
