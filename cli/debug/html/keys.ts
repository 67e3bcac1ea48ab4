/** The text of the debugger's help. `page/keyboard.ts` implements the keys. */
export const KEYS = `<h2>You decide what happens next</h2>
<p>Each row of the picture is a client or a store. To the left of the line is the past. \
To the right is what can happen next, in the row where it
will happen. <strong>Click an event, and it happens now.</strong> Click ⋯ to lose, duplicate or delay it. \
Click the name of a store to crash it or to cut its
links. You can always go back and try something else: the run that you leave is kept as a branch.</p>
<dl class="keys">
<dt><kbd>↑</kbd> <kbd>↓</kbd></dt><dd>choose an event</dd>
<dt><kbd>←</kbd> <kbd>→</kbd></dt><dd>choose the store, or go back to its events</dd>
<dt><kbd>Enter</kbd></dt><dd>the chosen event happens</dd>
<dt><kbd>x</kbd> <kbd>d</kbd> <kbd>l</kbd></dt><dd>drop, duplicate or delay the chosen message</dd>
<dt><kbd>c</kbd> <kbd>C</kbd></dt><dd>crash the chosen store; its writes that are not synced are lost, or kept</dd>
<dt><kbd>r</kbd> <kbd>p</kbd></dt><dd>restart, or pause and resume the chosen store</dd>
<dt><kbd>i</kbd></dt><dd>cut off the chosen store, or connect it again</dd>
<dt><kbd>e</kbd> <kbd>E</kbd></dt><dd>the chosen store starts an election, or becomes leader, before the others try</dd>
<dt><kbd>u</kbd></dt><dd>continue until the chosen store acts</dd>
<dt><kbd>h</kbd></dt><dd>heal: all faults end</dd>
<dt><kbd>Backspace</kbd> <kbd>n</kbd></dt><dd>one step back; the next step of this branch</dd>
<dt><kbd>[</kbd> <kbd>]</kbd></dt><dd>the important step before, and after</dd>
<dt><kbd>Home</kbd> <kbd>End</kbd></dt><dd>the first step, the last step</dd>
<dt><kbd>1</kbd> … <kbd>5</kbd></dt><dd>state, logs, disks, keys, steps</dd>
<dt><kbd>s</kbd></dt><dd>save the run, to grade it again</dd>
<dt><kbd>?</kbd></dt><dd>this help</dd>
</dl>`;
