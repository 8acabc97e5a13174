     5.000 s  Line 1 of server14 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.224 s  server14 accepts job 1.
    10.225 s  server14 finds no idle line for job 1 and asks server15 and server16 (i, round 1).
    10.227 s  server15 reserves disk space and a line for server14's job 1.
    10.227 s  server15 has an idle line and offers server14 a line for job 1 (j).
    10.229 s  server16 reserves disk space and a line for server14's job 1.
    10.229 s  server16 has an idle line and offers server14 a line for job 1 (j).
    10.232 s  server14 tells server15 that its help with job 1 is no longer needed (x, round 1).
    10.233 s  The unused reservation at server15 for server14's job 1 is released.
    11.259 s  server14 hands job 1 over to server16 via the LAN (k).
    11.278 s  server16 confirms to server14 that it has job 1 on disk (d).
    15.278 s  server16 gets a busy signal for job 1.
   199.279 s  server16 gets a busy signal for job 1.
   383.280 s  server16 gets a busy signal for job 1.
   567.281 s  server16 gets a busy signal for job 1.
   610.000 s  server16 tells server14 that job 1 has not been sent: it has expired (m).
   610.003 s  server14 acknowledges server16's message about job 1 (y).
   610.003 s  server14 tells pc52 that job 1 has not been sent: it has expired (m).
   610.004 s  Job 1 fails after 10 min 00 s.
