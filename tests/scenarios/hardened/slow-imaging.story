     0.000 s  Rendering on server14 slows down.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 accepts job 1.
    11.117 s  server14 needs rendering for job 1 and asks server15 (n, round 1).
    11.119 s  server15 reserves disk space and a line for server14's job 1.
    11.119 s  server15 has an idle line and offers server14 its rendering for job 1 (p).
    11.120 s  server14 hands job 1 over to server15 via the LAN (a).
    12.237 s  server15 confirms to server14 that it has job 1 on disk (d).
    31.137 s  server15 starts sending job 1 to fax57 (k).
    48.281 s  Page 1 of job 1 is confirmed at server15.
    66.575 s  Page 2 of job 1 is confirmed at server15.
    84.869 s  Page 3 of job 1 is confirmed at server15.
   103.163 s  Page 4 of job 1 is confirmed at server15.
   121.456 s  Page 5 of job 1 is confirmed at server15.
   121.456 s  Job 1 is delivered after 1 min 51 s.
   123.784 s  server15 tells server14 that job 1 has been sent (m).
   123.786 s  server14 acknowledges server15's message about job 1 (y).
   123.786 s  server14 tells pc52 that job 1 has been sent (m).
