    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    59.207 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 1).
    59.209 s  server15 reserves disk space for server14's job 1.
    59.209 s  server15 has 256 KiB free and offers server14 disk space for job 1 (c).
    59.211 s  server16 reserves disk space for server14's job 1.
    59.211 s  server16 has 192 KiB free and offers server14 disk space for job 1 (c).
    59.215 s  server14 hands job 1 over to server15 via the LAN (a).
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  Page 5 of job 1 is confirmed at server14.
   114.092 s  server14 accepts job 1.
   114.109 s  server15 confirms to server14 that it has job 1 on disk (d).
   114.110 s  server15 needs disk space for job 1 and asks server14 and server16 (b, round 1).
   114.111 s  server14 can't help server15 with job 1 (b).
   114.114 s  server16 reserves disk space for server15's job 1.
   114.114 s  server16 has 155 KiB free and offers server15 disk space for job 1 (c).
   114.118 s  server15 hands job 1 over to server16 via the LAN (a).
   114.202 s  The unused reservation at server16 for server14's job 1 is released.
   114.202 s  server16 confirms to server15 that it has job 1 on disk (d).
   116.420 s  server14 notifies pc52 that job 1 has been received (e).
   176.421 s  pc52 asks server14 for the image of job 1 (f).
   176.422 s  server14 forwards pc52's request for the image of job 1 to server15 (g).
   176.423 s  server15 forwards pc52's request for the image of job 1 to server16 (g).
   181.558 s  server16 sends pc52 the image of job 1 (a).
   182.677 s  Job 1 is delivered after 2 min 53 s.
   182.677 s  server16 tells server15 that the client has the image of job 1 (h).
   182.680 s  server15 acknowledges server16's message about job 1 (y).
   182.680 s  server15 tells server14 that the client has the image of job 1 (h).
   182.682 s  server14 acknowledges server15's message about job 1 (y).
