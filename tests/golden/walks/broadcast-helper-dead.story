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
    10.895 s  server16 accepts job 5.
    10.895 s  server16 notifies ws55 that job 5 has been received (e).
    12.948 s  server14 finds no idle line for job 2 and asks server15 and server16 (i, round 1).
    12.948 s  server14 finds no idle line for job 3 and asks server15 and server16 (i, round 2).
    12.950 s  server15 reserves disk space and a line for server14's job 2.
    12.950 s  server15 has an idle line and offers server14 a line for job 2 (j).
    12.950 s  server15 can't help server14 with job 3 (i).
    12.952 s  server16 reserves disk space and a line for server14's job 2.
    12.952 s  server16 has an idle line and offers server14 a line for job 2 (j).
    12.952 s  server16 can't help server14 with job 3 (i).
    12.956 s  server14 tells server15 that its help with job 2 is no longer needed (x, round 1).
    12.956 s  server14 hands job 2 over to server16 via the LAN (k).
    12.956 s  No peer can help server14 with job 3 now.
    12.957 s  The unused reservation at server15 for server14's job 2 is released.
    13.022 s  server16 confirms to server14 that it has job 2 on disk (d).
    26.715 s  server14 starts sending job 1 to fax57 (k).
    26.790 s  server16 starts sending job 2 to fax58 (k).
    30.000 s  server16 goes down.
    30.000 s  The call for job 2 at server16 drops.
    40.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
    43.859 s  Page 1 of job 1 is confirmed at server14.
    44.003 s  server15 declares server16 dead.
    72.957 s  server14 finds no idle line for job 3 and asks server15 (i, round 3).
    72.959 s  server15 reserves disk space and a line for server14's job 3.
    72.959 s  server15 has an idle line and offers server14 a line for job 3 (j).
    72.960 s  server14 hands job 3 over to server15 via the LAN (k).
    73.024 s  server15 confirms to server14 that it has job 3 on disk (d).
    86.792 s  server15 starts sending job 3 to fax59 (k).
    91.568 s  Page 2 of job 1 is confirmed at server14.
    91.568 s  Job 1 is delivered after 1 min 22 s.
    93.896 s  server14 calls server16 to see whether it is up (t via the PSTN).
    93.896 s  server14 tells pc52 that job 1 has been sent (m).
    97.896 s  server14 declares server16 dead.
    97.896 s  server14 can't tell whether job 2 was delivered.
   103.936 s  Page 1 of job 3 is confirmed at server15.
   111.665 s  server14 starts sending job 2 to fax58 (k).
   128.808 s  Page 1 of job 2 is confirmed at server14.
   130.894 s  pc53 asks server14 for the image of job 4 (f).
   132.948 s  server14 sends pc53 the image of job 4 (a).
   133.396 s  Job 4 is delivered after 2 min 03 s.
   151.645 s  Page 2 of job 3 is confirmed at server15.
   151.645 s  Job 3 is delivered after 2 min 22 s.
   153.973 s  server15 tells server14 that job 3 has been sent (m).
   153.974 s  server14 acknowledges server15's message about job 3 (y).
   153.974 s  server14 tells pc52 that job 3 has been sent (m).
   176.517 s  Page 2 of job 2 is confirmed at server14.
   176.517 s  Job 2 is delivered after 2 min 47 s.
   178.845 s  server14 tells pc52 that job 2 has been sent (m).
   190.896 s  ws55 asks server16 for the image of job 5 (f).
   644.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
   697.896 s  server14 calls server16 to see whether it is up (t via the PSTN).
   790.896 s  ws55 asks server16 for the image of job 5 (f).
   900.000 s  Job 5 is lost: no copy of it remains.
