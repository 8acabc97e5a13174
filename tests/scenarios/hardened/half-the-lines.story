    20.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    20.447 s  server14 accepts job 2.
    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    30.000 s  pc52 submits job 3 to server14, a fax for fax57 (a).
    30.447 s  server14 accepts job 3.
    36.269 s  server14 starts sending job 2 to fax57 (k).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    45.000 s  Line 1 of server14 is unavailable.
    45.000 s  The call for job 1 at server14 drops.
    45.000 s  Line 2 of server14 is unavailable.
    45.000 s  The call for job 2 at server14 drops.
    46.269 s  server14 starts sending job 3 to fax57 (k).
    50.000 s  pc52 submits job 4 to server14, a fax for fax57 (a).
    50.447 s  server14 accepts job 4.
    51.000 s  pc52 submits job 5 to server14, a fax for fax57 (a).
    51.447 s  server14 accepts job 5.
    52.000 s  pc52 submits job 6 to server14, a fax for fax57 (a).
    52.447 s  server14 accepts job 6.
    54.555 s  server14 finds no idle line for job 5 and asks server15 and server16 (i, round 1).
    54.557 s  server15 reserves disk space and a line for server14's job 5.
    54.557 s  server15 has 2 idle lines and offers server14 a line for job 5 (j).
    54.559 s  server16 reserves disk space and a line for server14's job 5.
    54.559 s  server16 has 2 idle lines and offers server14 a line for job 5 (j).
    54.562 s  server14 tells server15 that its help with job 5 is no longer needed (x, round 1).
    54.562 s  server14 hands job 5 over to server16 via the LAN (k).
    54.563 s  The unused reservation at server15 for server14's job 5 is released.
    54.598 s  server16 confirms to server14 that it has job 5 on disk (d).
    56.607 s  server14 finds no idle line for job 6 and asks server15 and server16 (i, round 2).
    56.609 s  server15 reserves disk space and a line for server14's job 6.
    56.609 s  server15 has 2 idle lines and offers server14 a line for job 6 (j).
    56.612 s  server16 reserves disk space and a line for server14's job 6.
    56.612 s  server16 has an idle line and offers server14 a line for job 6 (j).
    56.615 s  server14 tells server16 that its help with job 6 is no longer needed (x, round 2).
    56.615 s  server14 hands job 6 over to server15 via the LAN (k).
    56.618 s  The unused reservation at server16 for server14's job 6 is released.
    56.649 s  server15 confirms to server14 that it has job 6 on disk (d).
    63.412 s  Page 1 of job 3 is confirmed at server14.
    66.269 s  server14 starts sending job 4 to fax57 (k).
    68.366 s  server16 starts sending job 5 to fax57 (k).
    70.417 s  server15 starts sending job 6 to fax57 (k).
    81.706 s  Page 2 of job 3 is confirmed at server14.
    81.706 s  Job 3 is delivered after 51.7 s.
    83.412 s  Page 1 of job 4 is confirmed at server14.
    84.034 s  server14 tells pc52 that job 3 has been sent (m).
    85.510 s  Page 1 of job 5 is confirmed at server16.
    87.560 s  Page 1 of job 6 is confirmed at server15.
   101.706 s  Page 2 of job 4 is confirmed at server14.
   101.706 s  Job 4 is delivered after 51.7 s.
   103.803 s  Page 2 of job 5 is confirmed at server16.
   103.803 s  Job 5 is delivered after 52.8 s.
   104.034 s  server14 tells pc52 that job 4 has been sent (m).
   105.854 s  Page 2 of job 6 is confirmed at server15.
   105.854 s  Job 6 is delivered after 53.9 s.
   106.131 s  server16 tells server14 that job 5 has been sent (m).
   106.135 s  server14 acknowledges server16's message about job 5 (y).
   106.135 s  server14 tells pc52 that job 5 has been sent (m).
   108.182 s  server15 tells server14 that job 6 has been sent (m).
   108.183 s  server14 acknowledges server15's message about job 6 (y).
   108.183 s  server14 tells pc52 that job 6 has been sent (m).
   118.769 s  server14 starts sending job 2 to fax57 (k).
   135.912 s  Page 1 of job 2 is confirmed at server14.
   154.206 s  Page 2 of job 2 is confirmed at server14.
   154.206 s  Job 2 is delivered after 2 min 14 s.
   156.534 s  server14 tells pc52 that job 2 has been sent (m).
   238.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
   255.912 s  Page 1 of job 1 is confirmed at server14.
   274.207 s  Page 2 of job 1 is confirmed at server14.
   274.207 s  server14 accepts job 1.
   276.535 s  server14 notifies pc52 that job 1 has been received (e).
   336.536 s  pc52 asks server14 for the image of job 1 (f).
   338.590 s  server14 sends pc52 the image of job 1 (a).
   339.038 s  Job 1 is delivered after 5 min 29 s.
