/* The model of test/protocols/own/explore/two-phase.mjs with seven resource managers, for Spin. */
#define working 0
#define prepared 1
#define committed 2
#define aborted 3

byte rm[7], tm, heard, sent;

#define manager(i) \
  :: d_step { rm[i] == working -> rm[i] = prepared; sent = sent | (1 << i) } \
  :: d_step { rm[i] == working -> rm[i] = aborted } \
  :: d_step { tm == working && (sent & (1 << i)) -> heard = heard | (1 << i) } \
  :: d_step { tm != working -> rm[i] = tm }
#define some(s) (rm[0] == s || rm[1] == s || rm[2] == s || rm[3] == s || rm[4] == s || rm[5] == s || rm[6] == s)

active proctype all() {
end:
  do
  :: d_step { tm == working && heard == 127 -> tm = committed }
  :: d_step { tm == working -> tm = aborted }
  :: d_step { some(aborted) && some(committed) -> assert(false) }
  manager(0) manager(1) manager(2) manager(3) manager(4) manager(5) manager(6)
  od
}
