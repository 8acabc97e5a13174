     0.000 s  Line 1 of server14 is unavailable.
    23.768 s  fax57 starts sending job 1 to server16, a fax for pc53 (a).
    39.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    40.912 s  Page 1 of job 1 is confirmed at server16.
    53.681 s  server14 accepts job 2.
    53.682 s  server14 finds no idle line for job 2 and asks server15 and server16 (i, round 1).
    53.685 s  server15 reserves disk space and a line for server14's job 2.
    53.685 s  server15 has an idle line and offers server14 a line for job 2 (j).
    53.687 s  server16 can't help server14 with job 2 (i).
    58.824 s  server14 hands job 2 over to server15 via the LAN (k).
    59.207 s  Page 2 of job 1 is confirmed at server16.
    59.207 s  server16 needs disk space for job 1 and asks server14 and server15 (b, round 1).
    59.214 s  server14 reserves disk space for server16's job 1.
    59.214 s  server14 has 19.9 MiB free and offers server16 disk space for job 1 (c).
    59.214 s  server15 reserves disk space for server16's job 1.
    59.214 s  server15 has 795 KiB free and offers server16 disk space for job 1 (c).
    59.220 s  server16 hands job 1 over to server14 via the LAN (a).
    60.326 s  server15 confirms to server14 that it has job 2 on disk (d).
    74.094 s  server15 starts sending job 2 to fax57 (k).
    77.502 s  Page 3 of job 1 is confirmed at server16.
    91.238 s  Page 1 of job 2 is confirmed at server15.
    95.797 s  Page 4 of job 1 is confirmed at server16.
   109.532 s  Page 2 of job 2 is confirmed at server15.
   114.092 s  Page 5 of job 1 is confirmed at server16.
   114.092 s  server16 accepts job 1.
   114.309 s  server14 confirms to server16 that it has job 1 on disk (d).
   115.004 s  The unused reservation at server15 for server16's job 1 is released.
   116.420 s  server16 notifies pc53 that job 1 has been received (e).
   127.825 s  Page 3 of job 2 is confirmed at server15.
   146.119 s  Page 4 of job 2 is confirmed at server15.
   164.413 s  Page 5 of job 2 is confirmed at server15.
   164.413 s  Job 2 is delivered after 2 min 05 s.
   166.741 s  server15 tells server14 that job 2 has been sent (m).
   166.744 s  server14 acknowledges server15's message about job 2 (y).
   166.744 s  server14 tells pc52 that job 2 has been sent (m).
   176.421 s  pc53 asks server16 for the image of job 1 (f).
   176.422 s  server16 forwards pc53's request for the image of job 1 to server14 (g).
   181.559 s  server14 sends pc53 the image of job 1 (a).
   196.242 s  Job 1 is delivered after 3 min 06 s.
   196.242 s  server14 tells server16 that the client has the image of job 1 (h).
   196.246 s  server16 acknowledges server14's message about job 1 (y).
