    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.000 s  pc52 submits job 5 to server16, a fax for ws55 (a).
    10.892 s  pc52 submits job 2 to server14, a fax for fax58: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 3 to server14, a fax for fax59: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 4 to server14, a fax for pc53: only the header, as the pages are already there (a).
    10.893 s  server14 accepts job 1.
    10.893 s  server14 accepts job 2.
    10.893 s  server14 accepts job 3.
    10.893 s  server14 accepts job 4.
    10.893 s  server14 notifies pc53 that job 4 has been received (e).
    10.894 s  server14 needs disk space for job 4 and asks server15 and server16 (b, round 1).
    10.895 s  server16 accepts job 5.
    10.895 s  server16 notifies ws55 that job 5 has been received (e).
    10.896 s  server15 reserves disk space for server14's job 4.
    10.896 s  server15 has 20.0 MiB free and offers server14 disk space for job 4 (c).
    10.899 s  server16 reserves disk space for server14's job 4.
    10.899 s  server16 has 19.5 MiB free and offers server14 disk space for job 4 (c).
    10.902 s  server14 hands job 4 over to server15 via the LAN (a).
    11.349 s  server15 confirms to server14 that it has job 4 on disk (d).
    12.948 s  server14 finds no idle line for job 2 and asks server15 and server16 (i, round 2).
    12.948 s  server14 finds no idle line for job 3 and asks server15 and server16 (i, round 3).
    12.950 s  server15 reserves disk space and a line for server14's job 2.
    12.950 s  server15 has an idle line and offers server14 a line for job 2 (j).
    12.950 s  server15 can't help server14 with job 3 (i).
    12.952 s  server16 reserves disk space and a line for server14's job 2.
    12.952 s  server16 has an idle line and offers server14 a line for job 2 (j).
    12.952 s  server16 can't help server14 with job 3 (i).
    12.956 s  server14 tells server15 that its help with job 2 is no longer needed (x, round 2).
    12.956 s  server14 hands job 2 over to server16 via the LAN (k).
    12.956 s  No peer can help server14 with job 3 now.
    12.957 s  The unused reservation at server15 for server14's job 2 is released.
    13.022 s  server16 confirms to server14 that it has job 2 on disk (d).
    15.003 s  The unused reservation at server16 for server14's job 4 is released.
    26.715 s  server14 starts sending job 1 to fax57 (k).
    26.790 s  server16 starts sending job 2 to fax58 (k).
    43.859 s  Page 1 of job 1 is confirmed at server14.
    43.934 s  Page 1 of job 2 is confirmed at server16.
    72.957 s  server14 finds no idle line for job 3 and asks server15 and server16 (i, round 4).
    72.959 s  server15 reserves disk space and a line for server14's job 3.
    72.959 s  server15 has an idle line and offers server14 a line for job 3 (j).
    72.961 s  server16 can't help server14 with job 3 (i).
    72.964 s  server14 hands job 3 over to server15 via the LAN (k).
    73.029 s  server15 confirms to server14 that it has job 3 on disk (d).
    86.797 s  server15 starts sending job 3 to fax59 (k).
    91.568 s  Page 2 of job 1 is confirmed at server14.
    91.568 s  Job 1 is delivered after 1 min 22 s.
    91.643 s  Page 2 of job 2 is confirmed at server16.
    91.643 s  Job 2 is delivered after 1 min 22 s.
    93.896 s  server14 tells pc52 that job 1 has been sent (m).
    93.971 s  server16 tells server14 that job 2 has been sent (m).
    93.974 s  server14 acknowledges server16's message about job 2 (y).
    93.974 s  server14 tells pc52 that job 2 has been sent (m).
   103.940 s  Page 1 of job 3 is confirmed at server15.
   130.894 s  pc53 asks server14 for the image of job 4 (f).
   130.896 s  server14 forwards pc53's request for the image of job 4 to server15 (g).
   132.950 s  server15 sends pc53 the image of job 4 (a).
   133.397 s  Job 4 is delivered after 2 min 03 s.
   133.397 s  server15 tells server14 that the client has the image of job 4 (h).
   133.398 s  server14 acknowledges server15's message about job 4 (y).
   151.649 s  Page 2 of job 3 is confirmed at server15.
   151.649 s  Job 3 is delivered after 2 min 22 s.
   153.977 s  server15 tells server14 that job 3 has been sent (m).
   153.978 s  server14 acknowledges server15's message about job 3 (y).
   153.978 s  server14 tells pc52 that job 3 has been sent (m).
   190.896 s  ws55 asks server16 for the image of job 5 (f).
   192.950 s  server16 sends ws55 the image of job 5 (a).
   193.397 s  Job 5 is delivered after 3 min 03 s.
