     0.000 s  The fax modem of server14 fails.
     0.000 s  The fax modem of server15 fails.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 accepts job 1.
    11.117 s  server14 needs a fax modem for job 1 and asks server15 and server16 (n, round 1).
    11.119 s  server15 can't help server14 with job 1 (q).
    11.122 s  server16 reserves disk space and a line for server14's job 1.
    11.122 s  server16 has an idle line and offers server14 its fax modem for job 1 (p).
    16.257 s  server14 hands job 1 over to server16 via the LAN (k).
    16.341 s  server16 confirms to server14 that it has job 1 on disk (d).
    30.109 s  server16 starts sending job 1 to fax57 (k).
    47.253 s  Page 1 of job 1 is confirmed at server16.
    65.547 s  Page 2 of job 1 is confirmed at server16.
    83.841 s  Page 3 of job 1 is confirmed at server16.
   102.135 s  Page 4 of job 1 is confirmed at server16.
   120.429 s  Page 5 of job 1 is confirmed at server16.
   120.429 s  Job 1 is delivered after 1 min 50 s.
   122.757 s  server16 tells server14 that job 1 has been sent (m).
   122.760 s  server14 acknowledges server16's message about job 1 (y).
   122.760 s  server14 tells pc52 that job 1 has been sent (m).
   200.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
   201.116 s  server14 accepts job 2.
   201.117 s  server14 needs a fax modem for job 2 and asks server15 and server16 (n, round 2).
   201.119 s  server15 can't help server14 with job 2 (q).
   201.122 s  server16 reserves disk space and a line for server14's job 2.
   201.122 s  server16 has an idle line and offers server14 its fax modem for job 2 (p).
   206.257 s  server14 hands job 2 over to server16 via the LAN (k).
   206.341 s  server16 confirms to server14 that it has job 2 on disk (d).
   220.109 s  server16 starts sending job 2 to fax57 (k).
   237.253 s  Page 1 of job 2 is confirmed at server16.
   240.000 s  The fax modem of server15 works again.
   255.547 s  Page 2 of job 2 is confirmed at server16.
   260.000 s  The fax modem of server16 fails.
   260.000 s  The call for job 2 at server16 drops: its fax modem has failed.
   260.000 s  server16 needs a fax modem for job 2 and asks server14 and server15 (n, round 1).
   260.003 s  server14 takes job 2 back from server16 (x, round 2).
   260.003 s  server14 can't help server16 with job 2 (q).
   260.004 s  server15 reserves disk space and a line for server16's job 2.
   260.004 s  server15 has an idle line and offers server16 its fax modem for job 2 (p).
   260.006 s  server16 refuses to take job 2 from server14 (x, round 2).
   260.010 s  server14 needs a fax modem for job 2 and asks server15 and server16 (n, round 3).
   260.013 s  server15 can't help server14 with job 2 (q).
   260.015 s  server16 can't help server14 with job 2 (q).
   260.018 s  No peer can help server14 with job 2 now.
   265.003 s  The unused reservation at server15 for server16's job 2 is released.
   320.019 s  server14 needs a fax modem for job 2 and asks server15 and server16 (n, round 4).
   320.021 s  server15 reserves disk space and a line for server14's job 2.
   320.021 s  server15 has an idle line and offers server14 its fax modem for job 2 (p).
   320.023 s  server16 can't help server14 with job 2 (q).
   320.027 s  server14 hands job 2 over to server15 via the LAN (k).
   320.109 s  server15 confirms to server14 that it has job 2 on disk (d).
   333.877 s  server15 starts sending job 2 to fax57 (k).
   351.021 s  Page 1 of job 2 is confirmed at server15.
   369.315 s  Page 2 of job 2 is confirmed at server15.
   387.609 s  Page 3 of job 2 is confirmed at server15.
   405.903 s  Page 4 of job 2 is confirmed at server15.
   424.196 s  Page 5 of job 2 is confirmed at server15.
   424.196 s  Job 2 is delivered after 3 min 44 s.
   426.524 s  server15 tells server14 that job 2 has been sent (m).
   426.526 s  server14 acknowledges server15's message about job 2 (y).
   426.526 s  server14 tells pc52 that job 2 has been sent (m).
